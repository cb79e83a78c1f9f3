// etcd, from a snapshot. Its image has no shell.
import type { DataStore } from '../data-store.ts';
import { oneNumber } from '../database.ts';
import type { Described } from '../described.ts';
import { called } from '../find-backups.ts';
import type { Tool } from '../tool.ts';

function optionOf({ run, environment }: Described, name: string): string | undefined {
  const variable = `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;
  return new RegExp(`(?:^|\\s)--?${name}[= ](\\S+)`).exec(run)?.[1] ?? environment[variable];
}

/** The server takes a member without a cluster for one that is alone. The restore wants to be told. */
function optionsOfMember(service: Described): string[] {
  const name = optionOf(service, 'name') ?? 'default';
  const peers = optionOf(service, 'initial-advertise-peer-urls') ?? 'http://localhost:2380';
  const alone = peers.split(',').map((url) => `${name}=${url}`);
  return [
    `--name=${name}`,
    `--initial-advertise-peer-urls=${peers}`,
    `--initial-cluster=${optionOf(service, 'initial-cluster') ?? alone.join(',')}`,
    `--initial-cluster-token=${optionOf(service, 'initial-cluster-token') ?? 'etcd-cluster'}`,
  ];
}

/** The folder of the data is mostly a volume, and older versions refuse one that exists. */
const MOVE_UP = 'cd "$DATA" && rm -rf member && mv restored/member . && rmdir restored';

const SNAPSHOT_RESTORE: Tool = {
  name: 'etcdutl',
  needs: 'stopped',
  async restore({ service, copy, run }) {
    const ofImage = service.image.includes('bitnami')
      ? '/bitnami/etcd/data'
      : `/${optionOf(service, 'name') ?? 'default'}.etcd`;
    const data = optionOf(service, 'data-dir') ?? ofImage;
    const options = optionsOfMember(service);
    // Both have it in 3.5.
    const program = /:v?3\.[0-4]\b/.test(service.image) ? 'etcdctl' : 'etcdutl';
    const command = [program, 'snapshot', 'restore', await copy(), `--data-dir=${data}/restored`, ...options];
    await run({ program, command, env: { ETCDCTL_API: '3' } });
    await run({ program: 'mv', command: MOVE_UP, isOwn: true, env: { DATA: data }, image: 'tools' });
  },
};

export const ETCD: DataStore = {
  name: 'etcd',
  images: /^etcd$/,
  data: /etcd/,
  findBackups: called(/(?:etcd|snapshot)[^/]*\.(?:db|snap|snapshot)$|etcd\/[^/]*\.(?:db|snap|snapshot)$/i),
  writtenBy: 'etcdctl snapshot save',
  tool: () => SNAPSHOT_RESTORE,
  notReady: /no leader|context deadline exceeded/,
  count: {
    ...oneNumber(
      'keys',
      ['etcdctl', 'get', '', '--prefix', '--keys-only', '--limit=1', '--write-out=fields'],
      /"Count" : (\d+)/,
    ),
    // etcdctl refuses a flag whose variable the container has, too.
    live: { limitTo: (timeout) => ({ ETCDCTL_COMMAND_TIMEOUT: `${timeout}s` }) },
  },
};
