/**
 * Decodes UTF-8, or UTF-16 with a byte order mark. Anything else is read as Windows-1252, which spreadsheets write.
 * @param {Uint8Array} data
 * @param {boolean} partial the last character may be incomplete
 */
export function decode(data, partial) {
  const mark = (data[0] << 8) | data[1];
  const encoding = mark === 0xfffe ? 'utf-16le' : mark === 0xfeff ? 'utf-16be' : 'utf-8';
  try {
    return { text: new TextDecoder(encoding, { fatal: true }).decode(data, { stream: partial }), guessed: false };
  } catch {
    return { text: new TextDecoder('windows-1252').decode(data), guessed: true };
  }
}
