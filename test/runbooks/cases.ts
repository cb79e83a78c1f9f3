// What the backup of each case has, and the mistake that the test puts into its runbook. README.md says whose shape each has.
import { gzipSync } from 'node:zlib';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import type { Files } from '../compose/support/projects.ts';
import { dumpOfShop } from '../own-backup/support/dump.ts';

export interface Mistake {
  /** For the title of the test. */
  readonly kind: string;
  /** In the folder of the case. */
  readonly file: string;
  /** Where the file has `right` for the last time, it gets `wrong`. */
  readonly right: string;
  readonly wrong: string;
  /** A part of the line that is to blame, if `wrong` is not on it: the last line that has it. */
  readonly blamed?: string;
  /** What the code of the finding or the failed program has to say. */
  readonly says: RegExp;
}

export interface Case {
  readonly backup: Files;
  /** programs/runbook/blame.test.ts has the mistakes of other constructs. */
  readonly mistake?: Mistake;
}

function tar(files: Readonly<Record<string, string>>): Promise<Buffer> {
  const archive = pack();
  for (const [name, text] of Object.entries(files)) archive.entry({ name }, text);
  archive.finalize();
  return buffer(archive);
}

const PICTURES = { '1.jpg': 'picture 1', '2.jpg': 'picture 2' };
const NOTES =
  'DROP TABLE IF EXISTS notes; CREATE TABLE notes (id); INSERT INTO notes VALUES (1), (2), (3);\n';
const pictures = gzipSync(await tar(PICTURES));
const orders = gzipSync(dumpOfShop());

export const CASES: Readonly<Record<string, Case>> = {
  menu: {
    backup: { 'post-night/saved_mail.tar.gz': pictures },
    mistake: {
      kind: 'a wrong name of a volume',
      file: 'helpers/save_and_load.sh',
      right: '_mail-vol$',
      wrong: '_mail_vol$',
      blamed: 'docker run -it',
      says: /invalid/,
    },
  },
  library: {
    backup: { 'export.sql': NOTES },
    mistake: {
      kind: 'a wrong name of a service',
      file: 'scripts/_common.sh',
      right: '-T web load',
      wrong: '-T app load',
      says: /no such service/,
    },
  },
  overlay: {
    backup: { 'postgres/shop-night.sql.gz': orders, 'files/files-night.tar.gz': pictures },
  },
  select: {
    backup: { 'shop.sql': dumpOfShop() },
  },
  tabs: {
    backup: { 'photos.sql.gz': orders },
  },
  make: {
    backup: { 'files.tgz': pictures },
  },
  argparse: {
    backup: { 'notes.sql': NOTES },
  },
  posix: {
    backup: { 'night/rows.sql.gz': orders, 'night/pictures.tar.gz': pictures },
  },
};
