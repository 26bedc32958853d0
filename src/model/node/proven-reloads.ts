/**
 * Returns whether a unit shows at once that it has accepted a reload, by starting new workers. Any other service may die
 * of its new files seconds later, so it is watched as after a start.
 */
export function provesItsReload(unit: string): boolean {
  return /^(nginx|haproxy|apache2|httpd)(@.*)?\.service$/.test(unit);
}
