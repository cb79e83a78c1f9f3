// Writes a marker into every mount and SQL database, so that a gap in the backup shows even without fixtures.
import { runsSql } from '../../../../databases/recognise.ts';
import { askOwn } from '../../../../support/own-question.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Session } from '../../../deploy/session.ts';
import { MARKER_PREFIX } from '../files/manifest.ts';
import { inspectContainers } from '../stack/service-containers.ts';
import { withServer } from './connect.ts';
import type { DataSet, Mount, Server } from './data-set.ts';
import { locateInContainers, locateOn } from '../stack/locate-mount.ts';

/** The file gets the owner and permissions of its directory. A bind mount of a single file gets no marker. */
const APPEND = `name=$1 id=$2; shift 2
for directory; do
  test -d "$directory" || continue
  echo "$id" >> "$directory/$name"
  chown "$(stat -Lc %u:%g "$directory")" "$directory/$name"
  chmod "$(printf %o $((0$(stat -Lc %a "$directory") & 0666)))" "$directory/$name"
done`;

/** @param id at most 100 characters, without white space */
export async function writeMarker(session: Session, data: DataSet, id: string): Promise<void> {
  await Promise.all([
    markMounts(session, data.mounts, id),
    ...data.servers.map((server) => markServer(session, server, id)),
  ]);
}

/** Many images declare volumes that they never use. Of a disposable mount, the backup has only single paths. */
const needsMarker = ({ isOfImage, hasTarget, disposable }: Mount): boolean =>
  disposable === undefined && (!isOfImage || hasTarget);

async function markMounts(session: Session, mounts: readonly Mount[], id: string): Promise<void> {
  const containers = await inspectContainers(session);
  const markNode = async (node: Node): Promise<void> => {
    const here = mounts.filter((mount) => needsMarker(mount) && mount.nodes.includes(node.name));
    const found = await Promise.all(
      here.map(async (mount) => locateInContainers(node, mount, containers) ?? locateOn(node, mount, [])),
    );
    const paths = found.flatMap((one) => one?.hostPath ?? []);
    if (paths.length > 0)
      await node.exec(['sh', '-euc', APPEND, 'sh', MARKER_PREFIX + node.name, id, ...paths]);
  };
  await askOwn('write its markers', () => Promise.all(session.swarm.nodes.map(markNode)));
}

async function markServer({ swarm }: Session, { service, databases }: Server, id: string): Promise<void> {
  if (!runsSql(service)) return;
  await withServer(swarm, service, 'write its markers', async (source) => {
    for (const { name } of databases) await source.writeMarker(name, id);
  });
}
