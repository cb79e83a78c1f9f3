// A server of buckets that have the backup, under the names of AWS or of the user's own server: for aws, s3cmd, rclone and restic.
import { isIP } from 'node:net';
import { execInContainer } from '../../../../lab/engine/process.ts';
import { uploadFiles } from '../../../../lab/tool-container.ts';
import { seconds } from '../../../../support/clock.ts';
import { waitUntil } from '../../../../support/poll.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { swiftCommand, swiftImage } from '../../../../lab/vault/object-store/swift.ts';
import type { BucketAddress } from '../../../../project/drill-file/address.ts';
import { type BucketNote, NOTES_FILE, parseNotes } from './bucket-notes.ts';
import { type OpenServer, putOnServer, readScript } from './server.ts';

/** Those of swift.sh. */
const OWN_PORTS = [6200, 6201, 6202];

/** Between a client and Swift's s3api, in this order. */
const FILTERS = ['entry', 'notes', 'features'];

/** For another region, a drill names its server. */
const REGIONS = Object.entries({
  'us-east': 2,
  'us-west': 2,
  'ca-central': 1,
  'ca-west': 1,
  'mx-central': 1,
  'sa-east': 1,
  'eu-west': 3,
  'eu-central': 2,
  'eu-north': 1,
  'eu-south': 2,
  'af-south': 1,
  'il-central': 1,
  'me-south': 1,
  'me-central': 1,
  'ap-east': 2,
  'ap-south': 2,
  'ap-northeast': 3,
  'ap-southeast': 7,
}).flatMap(([part, last]) => Array.from({ length: last }, (_, index) => `${part}-${index + 1}`));

type Endpoint = NonNullable<BucketAddress['server']>;

/** Clients ask one host of AWS where a bucket is, and go on with another. */
function endpointsOf({ server }: BucketAddress): Endpoint[] {
  if (server && !server.host.endsWith('.amazonaws.com')) return [server];
  const hosts = ['s3', ...REGIONS.flatMap((region) => [`s3.${region}`, `s3.dualstack.${region}`])];
  const all = hosts.map((host) => ({ host: `${host}.amazonaws.com`, port: 443, hasTls: true }));
  return server ? [server, ...all] : all;
}

export interface OpenBuckets extends OpenServer<BucketAddress> {
  readonly readNotes: () => Promise<BucketNote[]>;
}

export async function openBuckets(
  { site, nodes }: Swarm,
  addresses: readonly BucketAddress[],
): Promise<OpenBuckets> {
  const endpoints = addresses.flatMap((address) =>
    endpointsOf(address).flatMap((one): (Endpoint & { readonly bucket?: string })[] => {
      const { bucket } = address;
      const canBeHost = isIP(one.host) === 0 && /^[a-z\d.-]+$/.test(bucket);
      return canBeHost ? [one, { ...one, host: `${bucket}.${one.host}`, bucket }] : [one];
    }),
  );
  const portOf = ({ hasTls }: Endpoint): number => (hasTls ? 443 : 80);
  const ports = unique(endpoints.map((one) => String(portOf(one))));
  const server = await site.createServer('buckets', {
    Image: (await swiftImage(site)).reference,
    Entrypoint: [
      ...swiftCommand(readScript('buckets.sh')),
      nodes.map(({ address }) => address).join(' '),
      unique(endpoints.map(({ host }) => `${isIP(host) ? 'IP' : 'DNS'}:${host}`)).join(','),
      unique(endpoints.flatMap(({ host, bucket }) => (bucket ? `${host}=${bucket}` : []))).join(' '),
      ...ports,
    ],
  });
  const { engine, container } = server;
  const exec = (argv: readonly string[], input = ''): Promise<string> =>
    execInContainer(engine, container, argv, { input });
  const filters = FILTERS.map((name) => [`etc/swift/buckets_${name}.py`, readScript(`buckets-${name}.py`)]);
  await uploadFiles(engine, container, Object.fromEntries(filters), 0o644);
  await engine.containers.start(container);
  const listens = [
    'bash',
    '-ec',
    'for port; do : </dev/tcp/127.0.0.1/$port; done; cat /etc/swift/ca.crt',
    'bash',
  ];
  const certificate = await waitUntil(
    'the server of the buckets',
    async () => ({ done: await exec([...listens, ...OWN_PORTS.map(String), ...ports]) }),
    { limit: seconds(120) },
  );
  const upload = (): Promise<string> => exec(['python3', '-'], readScript('buckets-fill.py'));
  const download = (...argv: readonly string[]): Promise<string> =>
    exec(['python3', '-', ...argv], readScript('buckets-read.py'));
  // Swift refuses an object that is older than one that had its name, even a deleted one. So all buckets start anew.
  const edit = async <T>(change: () => Promise<T>): Promise<T> => {
    for (const bucket of unique(addresses.map((one) => one.bucket))) await download(bucket, '', 'keep');
    const result = await change();
    await exec(['find', '/vault/s3/disk', '-mindepth', '1', '-delete']);
    await upload();
    return result;
  };
  return {
    routes: endpoints.map((one) => ({
      host: one.host,
      port: one.port,
      to: `${server.address}:${portOf(one)}`,
    })),
    trust: endpoints.some(({ hasTls }) => hasTls) ? { certificate } : {},
    server,
    readNotes: async () => parseNotes(await exec(['cat', NOTES_FILE])),
    directoryOf: ({ bucket, path }) => ({
      server,
      path: `/vault/new/${bucket}${path}`,
      upload,
      edit,
      async download() {
        return (await download(bucket, path)).includes('has-owners')
          ? ['owner', 'mode', 'set-uid bits', 'root directory', 'extended attributes']
          : [];
      },
    }),
    async put({ bucket, path }, files) {
      const arrived = await putOnServer(server, `/vault/new/${bucket}${path}`, files);
      await upload();
      return arrived;
    },
  };
}

const unique = (texts: readonly string[]): string[] => [...new Set(texts)];
