import { downloadUrl } from '../core/api.js';
import { bytes } from '../core/format.js';
import { open } from '../core/http.js';
import { extensionOf, IMAGE_TYPES, kindOf, resolve } from './kinds.js';
import { decode } from './text.js';

export const MIB = 1024 * 1024;
const EMBEDDED_FILES_MAX = 50;
const EMBEDDED_BYTES_MAX = 20 * MIB;
/** For each embedded file, a server reads all artifacts of its task. */
const ARCHIVE_BYTES_MAX = 4096 * MIB;

/** Reads an artifact and the files that it embeds, and collects what its preview leaves out. */
export class Source {
  /** @type {Set<string>} */
  notes = new Set();
  #embedded = { files: 0, bytes: 0, archiveBytes: 0 };

  /**
   * @param {string} run
   * @param {Api.Artifact} file
   * @param {Api.Artifact[]} files those that it may refer to
   * @param {AbortSignal} signal
   */
  constructor(run, file, files, signal) {
    this.run = run;
    this.file = file;
    this.files = files;
    this.signal = signal;
  }

  /**
   * @param {Api.Artifact} file
   * @param {number} bytesMax
   */
  async #read({ task, path }, bytesMax) {
    const url = downloadUrl(this.run, 'artifacts:download', { task, path });
    const reader = (await open({ method: 'GET', url }, this.signal)).body?.getReader();
    const chunks = [];
    for (let size = 0; reader && size <= bytesMax;) {
      const { value } = await reader.read();
      if (!value) break;
      chunks.push(value);
      size += value.length;
    }
    await reader?.cancel();
    return new Blob(chunks).slice(0, bytesMax, IMAGE_TYPES[extensionOf({ path })]);
  }

  /** @param {number} bytesMax */
  async text(bytesMax, file = this.file) {
    const partial = Number(file.size) > bytesMax;
    const { text, guessed } = decode(new Uint8Array(await (await this.#read(file, bytesMax)).arrayBuffer()), partial);
    if (guessed) this.notes.add('The file is not UTF-8, and is read as Windows-1252.');
    return { text, partial };
  }

  /**
   * The text up to a limit, without a line that the limit cuts.
   * @param {number} bytesMax
   */
  async lines(bytesMax) {
    const { text, partial } = await this.text(bytesMax);
    if (!partial) return text;
    this.notes.add(`The preview ends within the first ${bytes(bytesMax)}.`);
    return text.slice(0, text.lastIndexOf('\n') + 1) || text;
  }

  /**
   * A data URL, because an SVG at a blob URL would have our origin if the user opened it in a tab.
   * @returns {Promise<string>}
   */
  async image(file = this.file) {
    const blob = await this.#read(file, Number(file.size ?? 0));
    const reader = new FileReader();
    return new Promise((done, fail) => {
      reader.onload = () => done(String(reader.result));
      reader.onerror = () => fail(reader.error);
      reader.readAsDataURL(blob);
    });
  }

  /**
   * The artifact at a URL in the file, unless the preview has embedded too much already.
   * @param {string} url
   */
  embed(url) {
    const file = resolve(url, this.file, this.files);
    const total = {
      files: this.#embedded.files + 1,
      bytes: this.#embedded.bytes + Number(file?.size ?? 0),
      archiveBytes: this.#embedded.archiveBytes + Number(file?.archive?.size ?? 0),
    };
    if (!file) this.notes.add("Images and styles that are not among this run's artifacts are not loaded.");
    else if (total.files > EMBEDDED_FILES_MAX || total.bytes > EMBEDDED_BYTES_MAX)
      this.notes.add(`The preview embeds at most ${EMBEDDED_FILES_MAX} files and ${bytes(EMBEDDED_BYTES_MAX)}.`);
    else if (total.archiveBytes > ARCHIVE_BYTES_MAX)
      this.notes.add("Some files are not embedded, because their task's other artifacts are very large.");
    else {
      this.#embedded = total;
      return file;
    }
    return undefined;
  }

  /**
   * Returns a data URL, or '' if the image is left out.
   * @param {string} url
   */
  async embedImage(url) {
    if (/^data:image\//i.test(url)) return url;
    const file = this.embed(url);
    return file && kindOf(file) === 'image' ? this.image(file) : '';
  }
}
