/** CI sets `SHORT_TESTS`. The most expensive tests then have fewer rounds and rows. A release runs their full form. */
export const isShort = Boolean(process.env.SHORT_TESTS);
