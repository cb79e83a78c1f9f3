// Secrets of targets: URLs that anyone could post to, tokens, passwords. They are read where the configuration says, when a message is
// sent, and removed from every text that a server or a library returns.
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { DrillError } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { systemReason } from '../../../support/system-error.ts';
import { knowSecrets } from '../../../support/redaction/names.ts';

/** The secrets of one target. They are in no log and in no JSON: their fields are private. */
export class Secrets {
  /** Names where each is, as `token-file` and `token-env`. */
  readonly #target: Readonly<Record<string, string | undefined>>;
  readonly #directory: string;
  readonly #values = new Set<string>();

  /** @param directory that the paths of files with secrets are relative to */
  constructor(target: object, directory: string) {
    this.#target = target as Readonly<Record<string, string | undefined>>;
    this.#directory = directory;
  }

  /**
   * Returns the secret, without line breaks around it; undefined if the target names neither a file nor a variable.
   * @param usual variable for a target that names none
   * @throws DrillError `no-secret` with where it was looked for, never with what is there
   */
  async read(name: 'url' | 'token' | 'password', usual?: string): Promise<string | undefined> {
    const file = this.#target[`${name}-file`];
    const variable = this.#target[`${name}-env`] ?? usual;
    if (file === undefined && variable === undefined) return undefined;
    const value = file === undefined ? process.env[variable ?? '']?.trim() : await this.#readFile(file);
    if (!value)
      throw missing(
        `the environment variable ${variable} is not set`,
        'Set it in the shell or CI job that runs swarm-drill',
      );
    this.#values.add(value);
    knowSecrets([value]);
    return value;
  }

  /** Returns the path of a file that the target names. */
  pathOf(file: string): string {
    return resolve(this.#directory, file);
  }

  async #readFile(file: string): Promise<string> {
    const bytes = await readFile(this.pathOf(file)).catch((error: unknown) => {
      throw missing(`${file}: can't be read: ${systemReason(error)}`, 'Create the file');
    });
    const text = decodeText(bytes, file).trim();
    if (text === '') throw missing(`${file}: expected a secret, got an empty file`, 'Fill the file');
    return text;
  }

  /** @throws DrillError `no-secret` unless it is one of http or https; the message does not contain it */
  async readUrl(): Promise<URL> {
    const text = (await this.read('url')) ?? '';
    // The parser would join several lines.
    const url = /\s/.test(text) ? null : URL.parse(text);
    if (url && ['http:', 'https:'].includes(url.protocol)) return url;
    const place = this.#target['url-file'] ?? this.#target['url-env'];
    throw missing(`${place}: expected a single http or https URL`, 'Correct it');
  }

  /** Replaces each secret in `text`, and for a URL each part of it that may be one: servers return paths in their error pages. */
  redact(text: string): string {
    return [...this.#values]
      .flatMap(partsOf)
      .filter((part) => part !== '')
      .sort((a, b) => b.length - a.length)
      .reduce((rest, part) => rest.replaceAll(part, '[secret]'), text);
  }
}

const missing = (reason: string, start: string): DrillError =>
  new DrillError(reason, {
    code: 'no-secret',
    hint: `${start}, and test the notification with \`swarm-drill notify test\`.`,
  });

/** Shorter parts of a URL are words like `hooks` or `api`, and replacing them would make a message unreadable. */
const SHORTEST_PART = 8;

function partsOf(value: string): string[] {
  const whole = [value, encodeURIComponent(value), Buffer.from(value).toString('base64')];
  const url = URL.parse(value);
  if (!url) return whole;
  const { pathname, search } = url;
  const parts = [...pathname.split('/'), ...search.split(/[?&=]/)];
  const login = loginOf(url) ?? '';
  const password = login.slice(login.indexOf(':') + 1);
  return [
    ...whole,
    ...(pathname.length > 1 ? [`${pathname}${search}`] : []),
    ...[login, password, url.password, Buffer.from(login).toString('base64')],
    ...parts.filter((part) => part.length >= SHORTEST_PART),
  ];
}

/** Returns the address without name and password. */
export function withoutLogin(address: URL): URL {
  const url = new URL(address);
  url.username = '';
  url.password = '';
  return url;
}

/** Returns `name:password` of an address that has a login. */
export const loginOf = ({ username, password }: URL): string | undefined =>
  username || password ? `${decodeURIComponent(username)}:${decodeURIComponent(password)}` : undefined;
