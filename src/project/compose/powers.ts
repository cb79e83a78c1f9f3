// What a service may do to its machine, beyond its own container.
import type { ServiceFacts } from './facts.ts';
import { type Fields, fieldsOf, listOf, textOf } from './raw.ts';

/** Each container has these: https://docs.docker.com/engine/containers/run/#runtime-privilege-and-linux-capabilities */
const USUAL_CAPABILITY =
  /^(?:CAP_)?(?:AUDIT_WRITE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|MKNOD|NET_BIND_SERVICE|NET_RAW|SET(?:FCAP|GID|PCAP|UID)|SYS_CHROOT)$/i;

/** Returns what follows the name of the service in a sentence, for each. @param fields of the service, as Docker reads them */
export function powersOf({ mounts }: Pick<ServiceFacts, 'mounts'>, fields: Fields): string[] {
  const capabilities = listOf(fields.cap_add)
    .map(textOf)
    .filter((name) => !USUAL_CAPABILITY.test(name));
  const hooks = [
    fields,
    ...[fields.post_start, fields.pre_stop, fields.pre_start].flatMap(listOf).map(fieldsOf),
  ];
  const mounted = (pattern: RegExp): boolean => mounts.some(({ source }) => pattern.test(source));
  const { devices } = fieldsOf(fieldsOf(fieldsOf(fields.deploy).resources).reservations);
  const isShared = (one: unknown): boolean => /^(?:host$|container:)/.test(textOf(one));
  return [
    hooks.some(({ privileged }) => privileged === true) && 'is privileged',
    (mounted(/docker\.sock$|^(?:\/var)?\/run\/?$/) || fields.use_api_socket === true) &&
      'has access to the Docker socket, which gives full control of the host',
    mounted(/^\/$/) && "mounts the host's root directory",
    ([fields.devices, fields.device_cgroup_rules, fields.gpus, devices].some(
      (one) => listOf(one).length > 0,
    ) ||
      mounted(/^\/dev(?:\/|$)/)) &&
      'uses devices',
    capabilities.length > 0 && `has ${capabilities.join(', ')}`,
    [fields.pid, fields.ipc, fields.cgroup, fields.userns_mode].some(isShared) &&
      'shares a namespace with the host or another container',
    listOf(fields.volumes_from).some(isShared) && 'mounts the volumes of another container',
    listOf(fields.security_opt).some((one) => !textOf(one).startsWith('no-new-privileges')) &&
      'sets custom security options (security_opt)',
    fields.provider !== undefined && 'is a provider, a program that Compose runs on the host',
  ].filter((power) => power !== false);
}
