import { expect, test } from 'vitest';
import { folderOfPlace } from '../../../../../src/pipeline/locate/search/top-folder.ts';

test.for([
  // `tar czf uploads.tar.gz uploads`, and with the path on the host
  ['uploads', 'uploads'],
  ['Uploads/2026', 'Uploads'],
  ['srv/uploads/2026', 'srv/uploads'],
  ['var/lib/docker/volumes/shop_uploads/_data', 'var/lib/docker/volumes/shop_uploads/_data'],
  // A volume may have one folder.
  ['2026', undefined],
  ['', undefined],
] as const)('of %j, the folder of the volume is %j', ([top, folder]) => {
  expect(folderOfPlace(top, ['uploads', 'shop_uploads', '_data'])).toBe(folder);
});
