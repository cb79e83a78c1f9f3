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

/** The files get the owner and permissions of their directory. A bind mount of a single file gets no marker. */
const APPEND = `own=$1 name=$2 id=$3 removed=$4; shift 4
for directory; do
  test -d "$directory" || continue
  echo "$id" >> "$directory/$name"
  : >> "$directory/$own"
  test -z "$removed" || rm -f "$directory/$removed"
  chown "$(stat -Lc %u:%g "$directory")" "$directory/$own" "$directory/$name"
  chmod "$(printf %o $((0$(stat -Lc %a "$directory") & 0666)))" "$directory/$own" "$directory/$name"
done`;

/** The marker of a night. It has a file of its own, while other markers are lines of the node's file. */
export interface NightMarker {
  readonly replaces?: string | undefined;
}

/** @param id at most 100 characters, without white space */
export async function writeMarker(
  session: Session,
  data: DataSet,
  id: string,
  night?: NightMarker,
): Promise<void> {
  await Promise.all([
    markMounts(session, data.mounts, id, night),
    ...data.servers.map((server) => markServer(session, server, id, night?.replaces)),
  ]);
}

/** Many images declare volumes that they never use. Of a disposable mount, the backup has only single paths. */
const needsMarker = ({ isOfImage, hasTarget, disposable }: Mount): boolean =>
  disposable === undefined && (!isOfImage || hasTarget);

async function markMounts(
  session: Session,
  mounts: readonly Mount[],
  id: string,
  night?: NightMarker,
): Promise<void> {
  const containers = await inspectContainers(session);
  const markNode = async (node: Node): Promise<void> => {
    const here = mounts.filter((mount) => needsMarker(mount) && mount.nodes.includes(node.name));
    const found = await Promise.all(
      here.map(async (mount) => locateInContainers(node, mount, containers) ?? locateOn(node, mount, [])),
    );
    const paths = found.flatMap((one) => one?.hostPath ?? []);
    const own = MARKER_PREFIX + node.name;
    const [name, removed] = [
      night ? MARKER_PREFIX + id : own,
      night?.replaces ? MARKER_PREFIX + night.replaces : '',
    ];
    if (paths.length > 0) await node.exec(['sh', '-euc', APPEND, 'sh', own, name, id, removed, ...paths]);
  };
  await askOwn('write its markers', () => Promise.all(session.swarm.nodes.map(markNode)));
}

async function markServer(
  { swarm }: Session,
  { service, databases }: Server,
  id: string,
  replaces?: string,
): Promise<void> {
  if (!runsSql(service)) return;
  await withServer(swarm, service, 'write its markers', async (source) => {
    for (const { name } of databases) await source.writeMarker(name, id, replaces);
  });
}
