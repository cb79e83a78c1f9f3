// Copies a screenshot or log into the report of the running drill.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';
import { usage } from '../support/errors.ts';
import { attachInFull } from '../support/redaction/in-full.ts';
import { sha256 } from '../support/sha256.ts';
import { hasStoredData, requireRun } from './current-run.ts';
import { describeValue } from './describe-value.ts';

/** File signatures in hex, by extension. Browsers return screenshots without a file name. */
const SIGNATURES = { '.png': '89504e47', '.jpg': 'ffd8ff' };
const HINT =
  "To attach a file to the report, pass a name as the first argument. The second argument is the path of the file, or its contents as bytes: `attach('log', Buffer.from(text))`.";

/**
 * Adds a file to the report, which shows images and links to other files. Nothing can redact a screenshot, so a drill that has
 * restored production's data keeps the file out of the report: it is saved next to the file of `--in-full`, if there is one.
 * @param file a path relative to the working directory, or the contents, such as `await page.screenshot()`
 * @throws DrillError `usage` if the file cannot be read, or no drill is running
 */
export async function attach(name: string, file: string | URL | Uint8Array): Promise<void> {
  const { journal, options } = requireRun('attach').run;
  if (typeof name !== 'string' || name.trim() === '')
    throw usage(
      `attach: the first argument must be a name for the attachment, got ${describeValue(name)}`,
      HINT,
    );
  // Synchronous, so that a missing `await` loses nothing.
  const contents = file instanceof Uint8Array ? Buffer.from(file) : read(name, file);
  const extension = extensionOf(contents, file instanceof Uint8Array ? name : String(file));
  const label = name.replaceAll(/\W+/g, '-').slice(0, 60);
  const fileName = `${sha256(contents).slice(0, 12)}-${label}${extension}`;
  if (hasStoredData()) return console.log(describeWithheld(name, attachInFull(fileName, contents)));
  const path = `attachments/${fileName}`;
  const target = join(options.dir, path);
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, contents);
  journal.write({ event: 'attachment', name, file: path, bytes: contents.length });
}

const describeWithheld = (name: string, directory: string | undefined): string =>
  `the attachment "${name}" is not in the report, because it may show production's data. ${directory === undefined ? 'To keep it, run the drill with `--in-full <file>`' : `It is in ${directory}`}`;

function read(name: string, file: string | URL): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    // The path is omitted because it may be a log's text, passed by mistake.
    throw usage(
      `attach: cannot read the file for the attachment "${name}" (${(error as NodeJS.ErrnoException).code})`,
      "Pass the path of a readable file, absolute or relative to the working directory. To attach text, pass it as bytes: `attach('log', Buffer.from(text))`.",
    );
  }
}

function extensionOf(contents: Buffer, fileName: string): string {
  const start = contents.toString('hex', 0, 4);
  const [image] = Object.entries(SIGNATURES).find(([, signature]) => start.startsWith(signature)) ?? [];
  const [given] = /^\.\w{1,8}$/.exec(extname(fileName).toLowerCase()) ?? [];
  return image ?? given ?? (contents.includes(0) ? '.bin' : '.txt');
}
