// DokuWiki as its owner runs it: each night, a job packs its volume into a tar.
import { join } from 'node:path';
import type { Application } from '../support/application.ts';
import { storeFiles } from '../support/dated-files.ts';
import { DOKUWIKI_IMAGE } from './image.ts';

export const DOKUWIKI: Application = {
  name: 'dokuwiki',
  images: [DOKUWIKI_IMAGE],
  store: ['--from', '../backup'],
  fillIn: { 'TODO-page': 'doku.php?id=journal:day-3', 'TODO-text': 'Day 3' },
  backUp: (night, store) => storeFiles(night, join(store, 'storage')),
};
