// What can be wrong with a backup of Gitea alone.
import { join } from 'node:path';
import { type Damage, replaceIn } from '../support/damages.ts';

export const wrongSecretKey: Damage = ({ files }) =>
  replaceIn(join(files, 'gitea/conf/app.ini'), 'the-key-of-production', 'another-key');
