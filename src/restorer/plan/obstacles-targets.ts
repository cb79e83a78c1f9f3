// Plans what happens to the data in each restore target, or explains why the restore refuses.
import { MARKER_PREFIX } from '../../pipeline/verify/baseline/files/manifest.ts';
import { containerName } from '../../lab/containers/volume.ts';
import { isWithoutServer } from '../../databases/recognise.ts';
import { formatRoughly } from '../../support/size.ts';
import type { RestoreRequest } from './request.ts';
import { judgeNameConflicts, SET_ASIDE } from './obstacles-containers.ts';
import { describePlace } from './places.ts';
import { adviseRemoval } from './removal.ts';
import { note, ok, type Row, stop } from './row.ts';
import type { SeenMachine, SeenPlace } from './survey.ts';

export function judgePlaces(request: RestoreRequest, seen: SeenMachine): Row[] {
  return [
    ...seen.places.flatMap((place) => [
      ...judgeWriters(request, seen, place),
      ...judgeOtherFiles(request, place),
      ...judgePlace(request, seen, place),
    ]),
    ...seen.needed
      .filter(({ isRedefined }) => isRedefined)
      .map(({ volume }) =>
        note(
          `volume ${volume?.Name}`,
          'already exists, and its driver or options differ from the compose file. The restore does not change the settings of an existing volume',
          'To get the settings of the compose file, save the data of the volume and remove the volume before you restore.',
        ),
      ),
    ...judgeNameConflicts(request, seen),
  ];
}

function judgeWriters({ setsAside }: RestoreRequest, { foreign }: SeenMachine, place: SeenPlace): Row[] {
  if (place.writers.length === 0) return [];
  const detail = `is in use by ${place.writers.map(containerName).join(', ')}`;
  return [
    setsAside || !place.writers.some(({ Id }) => foreign.includes(Id))
      ? note(describePlace(place), `${detail}, which will be stopped during the restore`)
      : stop(
          describePlace(place),
          detail,
          'Add --set-aside to stop those containers during the restore. Or use --only to restore just the targets that are not in use.',
        ),
  ];
}

/** The volume of an embedded database is set aside as a whole. */
function judgeOtherFiles({ only, targets }: RestoreRequest, place: SeenPlace): Row[] {
  if (!only || place.isFile || place.has !== 'data of the user') return [];
  const own = targets.filter(({ name }) => place.entries.includes(name));
  const databases = own.flatMap(
    (one) => (one.kind === 'dump' && isWithoutServer(one.database) && one.file?.path) || [],
  );
  const isOther = (path: string): boolean =>
    ![...databases, MARKER_PREFIX].some((one) => path.startsWith(one));
  if (
    own.length === 0 ||
    databases.length < own.length ||
    ![...(place.contents?.files.keys() ?? [])].some(isOther)
  )
    return [];
  return [
    stop(
      describePlace(place),
      `would be replaced as a whole, but also has files other than ${databases.join(', ')}`,
      'Add a `files` restore target for the other files, and select that target too with --only. Or restore without --only.',
    ),
  ];
}

function judgePlace(request: RestoreRequest, seen: SeenMachine, place: SeenPlace): Row[] {
  const { has, contents, entries, keep, isCopy } = place;
  const subject = describePlace(place);
  const purpose =
    entries.length > 0 ? 'filled from the backup' : isCopy ? 'used for a copy of the backup' : 'left empty';
  const gets = keep.length > 0 ? `${purpose}. These stay in place: ${keep.join(', ')}` : purpose;
  if (has === 'restored')
    return [ok(subject, 'an earlier attempt has filled it, and it will be checked again')];
  if (has === 'shared' && entries.length === 0)
    return [ok(subject, 'another project uses it, and it stays as it is')];
  if (has === 'shared')
    return [ok(subject, 'the restore of another project has filled it from this backup, and it stays')];
  if (has === 'nothing')
    return place.isFile && entries.length === 0
      ? []
      : [ok(subject, contents ? `is empty, and will be ${gets}` : `will be created, and ${gets}`)];
  const immovable = judgeImmovable(seen, place);
  if (immovable) return [immovable];
  if (has === 'clone')
    return [ok(subject, `has only committed files or empty directories, and will be ${gets}`)];
  if (has === 'leftovers')
    return [
      note(
        subject,
        `has data written since an unfinished restore began: will be set aside, and then ${gets}`,
      ),
    ];
  return [
    request.setsAside
      ? note(subject, `${describeData(place)}: will be set aside, and then ${gets}`)
      : stop(subject, describeData(place), SET_ASIDE),
  ];
}

const describeData = ({ contents }: SeenPlace): string =>
  contents?.bytes ? `has data (${formatRoughly(contents.bytes)})` : 'has data';

export function judgeImmovable(seen: SeenMachine, place: SeenPlace): Row | undefined {
  const { contents, entries, source } = place;
  if (contents?.isShare)
    return stop(
      describePlace(place),
      `${describeData(place)} on a share or in a plugin, which is never set aside`,
      `If that data is good, write { empty: <why> } as the restore target of ${entries.join(', ')} in the drill: it then stays as it is. ${adviseRemoval(seen, [place])}`,
    );
  const [mount] = contents?.mounts ?? [];
  if (mount === undefined) return undefined;
  return stop(
    describePlace(place),
    `can't be set aside, because another file system is mounted at ${source}/${mount}`,
    `Unmount that file system. Or exclude it from the restore: set the restore target of ${source}/${mount} to \`{ empty: <reason> }\` in the drill file. \`empty\` only skips the path, and deletes no files.`,
  );
}
