/** Returns the name under which Compose runs a project, given its `name` key or its directory's name. */
export function normalizeProjectName(name: string): string {
  return name.toLowerCase().replace(/^[^a-z0-9]+|[^a-z0-9_-]/g, "");
}
