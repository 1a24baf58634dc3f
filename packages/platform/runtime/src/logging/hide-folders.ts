/**
 * Creates a function that replaces folders of this machine by `…` in texts for clients. Each text in which it finds one
 * is first passed to `log`, so that operators still see it.
 */
export function hideFolders(folders: readonly string[], log: (text: string) => void): (text: string) => string {
  const names = folders
    .filter((folder) => folder.length > 1)
    .map((folder) => folder.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  if (names.length === 0) return (text) => text;
  // `/data` is neither a part of `/database` nor of `events/data`.
  const pattern = new RegExp(`(?<![\\w.-])(?:${names.join('|')})(?![\\w-])`, 'g');
  return (text) => {
    const shown = text.replace(pattern, '…');
    if (shown !== text) log(text);
    return shown;
  };
}
