// InfluxDB: each of its versions has other programs.
import type { DataStore } from '../data-store.ts';
import type { Described } from '../described.ts';
import { called, type FindBackups, foldersWith } from '../find-backups.ts';
import type { Tool } from '../tool.ts';

/** `latest` and `alpine` are version 2. */
const versionOf = ({ image }: Described): string =>
  /:(\d+)[^/]*$/.exec(image.split('@')[0] ?? '')?.[1] ?? '2';

const PORTABLE: Tool = {
  name: 'influxd',
  needs: 'running',
  async restore({ copy, run }) {
    await copy();
    await run({ command: 'influxd restore -portable "$BACKUP"' });
  },
};

/** Its live files and their directories are called `influx…`, too, but only a backup has a `.manifest` or `.meta` file. */
const findBackups: FindBackups = (files, services) => {
  const archives = called(/influx[^/]*\.(?:tar|tgz|zip)$/i)(files, services);
  const folders = foldersWith(files, /influx.*\.(?:manifest|meta)$/i);
  return [
    ...archives,
    ...folders.filter(({ path }) => !archives.some((one) => `${path}/`.startsWith(`${one.path}/`))),
  ];
};

export const INFLUXDB: DataStore = {
  name: 'InfluxDB',
  images: /^influxdb$/,
  data: /influxdb/,
  findBackups,
  writtenBy: 'influxd backup -portable, or influx backup',
  tool: (service) => (versionOf(service) === '1' ? PORTABLE : undefined),
  manual: (service) => (versionOf(service) === '2' ? { with: 'influx restore --full "$BACKUP"' } : undefined),
  // Version 1 sets itself up with a server that only the container can reach, and version 2 with one at this port.
  isSetUp: ({ ports }) => ports.some((port) => port !== 9999),
  async login(container) {
    const token = await container.setting('INFLUX_TOKEN', 'DOCKER_INFLUXDB_INIT_ADMIN_TOKEN');
    return token === '' ? {} : { INFLUX_TOKEN: token };
  },
};
