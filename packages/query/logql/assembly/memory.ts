// The layout of the module's memory, which never grows. Loops read and write 16 bytes at a time, so up to 32 bytes after
// a range must be accessible.

/** The limits of one call. */
export const linesMax: usize = 4096;
export const textBytesMax: usize = 1 << 20;
export const fieldsMax: usize = 64;
export const measuresMax: usize = 4;
export const needleBytesMax: usize = 32;

const padding: usize = 64;

/** Input: the bytes to search or parse. */
export const textAt: usize = 1024;
/** Input: the addresses at which each line starts and ends. */
export const linesAt: usize = textAt + textBytesMax + padding;
/** Input: a key and a role for each field. The key is the hash of a name, or the length of a literal. */
export const fieldsAt: usize = linesAt + 8 * linesMax;
/** Input: for each byte, whether the key of a field can end with it. */
export const lastBytesAt: usize = fieldsAt + 8 * fieldsMax;
/** Input: needles. Each has `needleBytesMax` bytes, and then as many with the bits that don't count. */
export const needlesAt: usize = lastBytesAt + 256;
/** Output: the 16-bit code of each line. */
export const codesAt: usize = needlesAt + 2 * needleBytesMax * (fieldsMax + 1);
/** Output: for each measure and line, the addresses at which its value starts and ends. They are 0 if it has none. */
export const measuresAt: usize = codesAt + 2 * linesMax;

export const slotCount: usize = 2 * linesMax;
/** A hash table of the codes of signatures. */
export const slotsAt: usize = measuresAt + 8 * linesMax * measuresMax;
/** Output: for each code, the address, the length and the hash of its signature. The address is 0 if it has none. */
export const entriesAt: usize = slotsAt + 2 * slotCount;
export const signaturesAt: usize = entriesAt + 16 * (linesMax + 1);
export const signaturesEnd: usize = signaturesAt + (1 << 18);
