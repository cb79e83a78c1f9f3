// A backup method that ends with success and doesn't restore everything, as scripts on the web have it.
import type { Method } from '../../src/model/method.ts';
import type { Volume } from '../../src/lab/containers/volume.ts';

const FILE = 'helper.tar.zst';

/** `docker run --rm -v NAME:/data … tar *`, which packs everything but the root directory. */
export const helperTar: Method<Volume, Volume, void> = {
  name: 'tar of * in a helper',
  limits: [],
  loses: [],
  async backup({ node, name }, { pipeFrom }) {
    const argv = ['sh', '-c', 'cd /data && tar --create *'];
    await pipeFrom(FILE, { node, argv, volumes: { [name]: '/data' } });
    return {};
  },
  restore: (artifact, { node, name }) =>
    artifact.pipeTo(FILE, {
      node,
      argv: ['tar', '--extract', '--directory', '/data', '--same-owner'],
      volumes: { [name]: '/data' },
    }),
};
