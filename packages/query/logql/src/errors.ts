/** The argument of a stage or a function is invalid. The parser adds the position. */
export class ArgumentError extends Error {}
