// Lines for a user's backup job that write down what production has: the drill compares what came back with it.
import { execIn } from '../../lab/containers/operator-command.ts';
import { COUNTS } from '../../pipeline/verify/trends/counts-file.ts';
import { databaseOfKind } from '../../databases/recognise.ts';
import type { SettingInShell } from '../../databases/sql-server.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { findData, isPerTask } from '../../project/mounts/data.ts';
import { fullPath } from '../../project/mounts/lookup.ts';

/**
 * Returns a line for each server that gets a dump, then one for each volume. `$dump` is the path of the first server's dump, and `$dump_wiki`
 * that of the service `wiki`.
 * @param restore as the drill file has it
 */
export function countLines(stack: StackFacts, restore: Readonly<Record<string, object>>): string[] {
  const servers = stack.services.flatMap((service) => {
    const entry = restore[service.name] ?? restore[service.fullName];
    const line = databaseOfKind(service.database)?.sql?.countLine;
    return line && entry && !('empty' in entry || 'files' in entry) ? { service, ...line } : [];
  });
  if (servers.length === 0) return [];
  const tables = servers.map(({ service, sql, client }, index) => {
    const dump = index === 0 ? '$dump' : `\${dump_${service.name.replaceAll(/\W/g, '_')}:?}`;
    const inService = execIn(service.fullName, service.inProject?.project);
    return `echo "${sql}" | ${inService} ${commandLine(['sh', '-c', client(settingOf(service))])} >"${dump}${COUNTS}"`;
  });
  const folders = Object.entries(restore).flatMap(([name, entry]) => {
    const folder = 'files' in entry ? folderInProduction(name, stack) : undefined;
    return folder === undefined ? [] : `${countFiles(name, folder)} >>"$dump${COUNTS}"`;
  });
  return [...tables, ...folders];
}

const settingOf =
  ({ environment }: ServiceFacts): SettingInShell =>
  (...names) => {
    const name = names.flatMap((one) => [one, `${one}_FILE`]).find((one) => environment[one]);
    return name?.endsWith('_FILE') ? `"$(cat "$${name}")"` : name && `"$${name}"`;
  };

/** Returns a word for the shell. Only production's engine knows where its checkout and its volumes are. */
function folderInProduction(name: string, stack: StackFacts): string | undefined {
  if (name.startsWith('/')) return commandLine([name]);
  const volume = stack.volumes.find((one) => [one.name, one.fullName].includes(name));
  // Each task has one of its own, and the drill restores that of one.
  if (volume && isPerTask(volume.fullName)) return undefined;
  if (volume)
    return `"$(${commandLine(['docker', 'volume', 'inspect', '-f', '{{.Mountpoint}}', volume.fullName])})"`;
  const place = findData(stack).find((one) => one.name === fullPath(name, stack));
  if (!place) return undefined;
  const { inProject, name: service, fullName } = place.service;
  const labels = inProject
    ? [`compose.project=${inProject.project}`, `compose.service=${service}`]
    : [`swarm.service.name=${fullName}`];
  const container = commandLine([
    'docker',
    'ps',
    '-lq',
    ...labels.flatMap((one) => ['-f', `label=com.docker.${one}`]),
  ]);
  const source = `{{range .Mounts}}{{if eq .Destination ${JSON.stringify(place.path)}}}{{.Source}}{{end}}{{end}}`;
  return `"$(docker inspect -f ${commandLine([source])} "$(${container})")"`;
}

/** The top always gets a line: it tells the volume from a table with the same name. */
const SUM =
  'BEGIN { n[""] = 0 } { n[NF > 1 ? $1 : ""]++ } END { for (f in n) print n[f], ENVIRON["of"] "/" f }';

/** Root runs this line, so no name is a part of awk's program. A line end in a name would begin a new count. */
const countFiles = (of: string, folder: string): string =>
  [
    `find -H ${folder} -mindepth 1 -type f -printf '%P\\0'`,
    `tr '\\n\\0' '?\\n'`,
    `of=${commandLine([of.replace(/\/$/, '')])} awk -F/ '${SUM}'`,
  ].join(' | ');
