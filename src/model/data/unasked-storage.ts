/** A writable path outside a stack's directory is saved unasked, unless it has more than this before its first backup. */
export const MAX_UNASKED_GIB = 10;

/** The system's own paths, which a restore must not replace unasked. The node reads this as an extended regular expression. */
export const HOST_PATH =
  /^\/(home|root|usr\/local|var|var\/lib|var\/lib\/docker(\/(volumes|containers))?)?$|^\/(s?bin|boot|etc|lib(32|64|x32)?|tmp|var\/(log|tmp|lib\/rollcall))(\/|$)|^\/usr($|\/(s?bin|include|lib[a-z0-9]*|share|src|local\/(s?bin|lib))(\/|$))/;
