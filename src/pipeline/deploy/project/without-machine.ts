// Takes out of a service what belongs to production's machine: its devices, addresses, processors, profiles and log servers.
import { type Fields, fieldsOf, isFields, listOf, textOf } from '../../../project/compose/raw.ts';
import { LOGS_OF_THE_ENGINE } from '../adapt.ts';
import { INSTEAD_OF_PRIVILEGED, isHarmlessDevice, mountsDevice, NOT_PRIVILEGED } from '../devices.ts';
import {
  manual,
  type Need,
  needsOfHostAddress,
  needsOfLogDriver,
  type ReportChange,
} from '../requirement.ts';

/** @param report is called with each change */
export function withoutMachine(
  fields: Fields,
  node: { readonly processors: number },
  report: ReportChange,
): Fields {
  const { driver } = fieldsOf(fields.logging);
  const isLogElsewhere = driver !== undefined && !LOGS_OF_THE_ENGINE.has(textOf(driver));
  if (isLogElsewhere)
    report(`logs locally instead of to ${textOf(driver)}`, ...needsOfLogDriver(textOf(driver)));
  const dropped = OF_MACHINE.filter((field) => fields[field] !== undefined);
  if (dropped.length > 0)
    report(
      `runs without ${dropped.join(', ')}`,
      ...dropped.flatMap((field) => needsOfField(field, textOf(fields[field]))),
    );
  return {
    ...fields,
    ...Object.fromEntries(dropped.map((field) => [field, undefined])),
    ...(isLogElsewhere && { logging: undefined }),
    ...withoutDevices(fields, report),
    ...withinProcessors(fields, node.processors, report),
    ports: fields.ports && listOf(fields.ports).flatMap((port) => adaptPort(fieldsOf(port), report)),
    security_opt: fields.security_opt && withoutProfiles(listOf(fields.security_opt).map(textOf), report),
  };
}

const OF_MACHINE = [
  'gpus',
  'runtime',
  'cpuset',
  'cgroup_parent',
  'blkio_config',
  'storage_opt',
  'device_cgroup_rules',
  'models',
];

function needsOfField(field: string, value: string): Need[] {
  if (field === 'runtime') return [{ kind: 'runtime', name: value }];
  if (field === 'gpus') return [manual('a GPU and its container toolkit')];
  if (field !== 'cpuset') return [manual(`support for its \`${field}\` setting`)];
  const highest = Math.max(...value.split(/[,-]/).map(Number));
  return highest > 0 ? [{ kind: 'cpus', count: highest + 1 }] : [];
}

function withoutDevices({ devices, volumes, privileged }: Fields, report: ReportChange): Fields {
  const without = (list: unknown, isDevice: (path: string) => boolean, isOptional: boolean) =>
    listOf(list).filter((one) => {
      const path = isFields(one) ? textOf(one.source) : (textOf(one).split(':')[0] ?? '');
      if (!isDevice(path)) return true;
      const need: Need = path.startsWith('/')
        ? { kind: 'device', path, isOptional }
        : manual(`the CDI device ${path}`);
      report(`has no device ${path}`, need);
      return false;
    });
  return {
    devices: devices && without(devices, (path) => !isHarmlessDevice(path), privileged === true),
    volumes: without(volumes, mountsDevice, true),
  };
}

/** A privileged container has every device of its node, and so of the machine. */
export function withoutPrivileged(fields: Fields, report: ReportChange): Fields {
  if (fields.privileged !== true) return fields;
  report(NOT_PRIVILEGED);
  return { ...fields, ...INSTEAD_OF_PRIVILEGED, privileged: undefined, cap_drop: undefined };
}

/** An engine refuses a limit of more processors than it has. */
function withinProcessors({ cpus, deploy }: Fields, processors: number, report: ReportChange): Fields {
  const { limits, reservations } = fieldsOf(fieldsOf(deploy).resources);
  const count = Math.ceil(Math.max(...[cpus, fieldsOf(limits).cpus].map((one) => Number(one) || 0)));
  const isTooMany = count > processors;
  if (isTooMany)
    report(`runs without its CPU limit, which exceeds the lab's ${processors} CPUs`, { kind: 'cpus', count });
  const { devices, generic_resources: generic } = fieldsOf(reservations);
  if ((devices ?? generic) !== undefined)
    report('reserves no devices', manual('the devices that it reserves'));
  const resources = {
    limits: isTooMany ? { ...fieldsOf(limits), cpus: undefined } : limits,
    reservations: reservations && {
      ...fieldsOf(reservations),
      devices: undefined,
      generic_resources: undefined,
    },
  };
  return { cpus: isTooMany ? undefined : cpus, deploy: deploy && { ...fieldsOf(deploy), resources } };
}

/** The engine of a node listens on these. */
const PORTS_OF_NODE = ['2377', '4789', '7946'];

function adaptPort(port: Fields, report: ReportChange): Fields[] {
  const [address, published] = [textOf(port.host_ip), textOf(port.published)];
  const needs = needsOfHostAddress(address);
  if (PORTS_OF_NODE.includes(published)) {
    report(`port ${published} is not published: the lab uses it`, ...needs);
    return [];
  }
  if (['', '0.0.0.0', '127.0.0.1'].includes(address)) return [port];
  report(`port ${published} is open on 127.0.0.1, not on ${address}`, ...needs);
  return [{ ...port, host_ip: '127.0.0.1' }];
}

/** Profiles of AppArmor and seccomp are files of the machine. */
const withoutProfiles = (options: readonly string[], report: ReportChange): string[] =>
  options.filter((option) => {
    const [, kind] = /^(apparmor|seccomp)[:=](?!unconfined$)/.exec(option) ?? [];
    if (kind !== undefined) report(`runs without its custom ${kind} profile`, manual(`its ${kind} profile`));
    return kind === undefined;
  });
