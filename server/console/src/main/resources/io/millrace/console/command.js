// The command at the bottom of a page, which does what the page shows.

/** Marks a name that a user has chosen, which may look like an option. */
export const operand = (text) => ({ operand: String(text) });

/** Returns an option with its value, or nothing without one. */
export const flag = (name, value) => {
  if (!value) {
    return [];
  }
  return String(value).startsWith('-') ? [`${name}=${value}`] : [name, value];
};

/** Returns the arguments of a list command for the text of a search box. */
export const matching = (text) => (text ? [operand(`*${text}*`), '--ignore-case'] : []);

/** Returns the end of a command that keeps the lines with the text of a search box, for commands without a pattern. */
export const grep = (text) => ({
  pipe: text && ` | grep -i -e ${shellWord(text.replace(/[.^$[\\]/g, '\\$&').replaceAll('*', '.*').replaceAll('?', '.'))}`,
});

export function showCommand(...given) {
  const words = given.filter((word) => word.pipe === undefined);
  const isOperand = (word) => word.operand !== undefined;
  const ordered = words.some((word) => word.operand?.startsWith('-'))
    ? [...words.filter((word) => !isOperand(word)), '--', ...words.filter(isOperand)] : words;
  const text = ordered.map((word) => shellWord(String(word.operand ?? word))).join(' ');
  document.getElementById('command').textContent = text && `bin/millrace ${text}${given.at(-1).pipe ?? ''}`;
}

/** Adds the zone to a time that names none: the console reads it as UTC, and a command as local time. */
export function inUtc(position) {
  const [, date, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ]([\d:.,]+))?$/i.exec(position.trim()) ?? [];
  return date ? `${date}T${time}Z` : position;
}

/** One word for bash and zsh, without characters that a terminal would obey when it is pasted. */
function shellWord(word) {
  if (/^[\w.,:@%+/-][\w.,:=@%+/-]*$/.test(word)) {
    return word;
  }
  if (!/\p{C}/u.test(word)) {
    return `'${word.replaceAll("'", "'\\''")}'`;
  }
  const escaped = (letter) =>
    [...new TextEncoder().encode(letter)].map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('');
  return `$'${word.replace(/[\p{C}'\\!]/gu, escaped)}'`;
}
