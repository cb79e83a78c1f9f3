// What can be wrong with a backup of Gitea alone.
import { join } from 'node:path';
import { type Damage, replaceIn } from '../support/damages.ts';

/** Production runs a newer Gitea than the compose file names. */
export const newerDatabase: Damage = ({ dump }) =>
  replaceIn(dump, /(?<=^COPY public\.version .*\n1\t)\d+/m, '999');

export const wrongSecretKey: Damage = ({ files }) =>
  replaceIn(join(files, 'gitea/conf/app.ini'), 'the-key-of-production', 'another-key');
