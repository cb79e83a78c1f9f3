// Recognises production's manifest by its name. It describes a backup, so it is neither a dump nor evidence of the backup's age.

import { ENCRYPTION } from '../support/file-extensions.ts';

const ENDING = new RegExp(String.raw`\.json\.gz(?:${ENCRYPTION})?$`, 'i');

export const mentionsManifest = (path: string): boolean =>
  /manifest/i.test(path.slice(path.lastIndexOf('/') + 1));

export const isNamedAsManifest = (path: string): boolean => ENDING.test(path) && mentionsManifest(path);
