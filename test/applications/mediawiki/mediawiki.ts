// MediaWiki as its owner runs it: each night, a job writes a dump of MariaDB and a tar of the uploads into a directory.
import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Application } from '../support/application.ts';
import { storeDump, storeFiles } from '../support/dated-files.ts';
import { MARIADB_IMAGE, MEDIAWIKI_IMAGE } from './image.ts';

export const MEDIAWIKI: Application = {
  name: 'mediawiki',
  images: [MEDIAWIKI_IMAGE, MARIADB_IMAGE],
  store: ['--from', '../backup'],
  prepare: (project, nights) =>
    copyFile(join(nights, 'LocalSettings.php'), join(project, 'LocalSettings.php')),
  async backUp(night, store) {
    await storeDump(night, join(store, 'wiki'));
    await storeFiles(night, join(store, 'images'));
  },
};
