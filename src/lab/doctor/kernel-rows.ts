// What `doctor` finds of the kernel, on which the nodes run, too.
import { existsSync, readFileSync } from 'node:fs';
import { hostname, release } from 'node:os';
import { join } from 'node:path';
import { reasonOf } from '../../support/errors.ts';
import type { EngineInfo } from '../engine/api.ts';
import { connect } from '../engine/connect.ts';
import { openEndpoint } from '../engine/endpoint.ts';
import type { Engine } from '../engine/engine.ts';
import { findImage, toolsRecipe } from '../image/images.ts';
import { probeKernel } from '../kernel.ts';
import type { KernelFeature } from '../lab.ts';
import { hasSecurityOption } from '../settings.ts';
import { type DoctorRow, ok } from './row.ts';

const MODULES = [
  { module: 'overlay', consequence: 'lab nodes have no fast storage driver' },
  { module: 'vxlan', consequence: 'overlay networks carry no traffic between nodes' },
  { module: 'ip_vs', consequence: 'virtual IPs and the routing mesh carry no traffic' },
] as const;

const notChecked = (why: string): DoctorRow => ({
  subject: 'kernel',
  state: 'unproven',
  detail: `not checked, because ${why}; each drill checks the kernel features that it needs`,
});

export const OTHER_KERNEL = notChecked('the Docker engine may run on another machine');

const ROOTLESS_IPVS: DoctorRow = {
  subject: 'kernel: ip_vs',
  state: 'unproven',
  detail: 'a rootless engine may not use this module, so virtual IPs and the routing mesh carry no traffic',
  fix: 'To test them, select an engine that runs as root with --engine.',
};

/** For the embedded lab, and an engine on this machine. It loads no module: a run does. @param required without it, no drill runs */
export const checkThisKernel = (required?: KernelFeature): DoctorRow[] => [
  ...moduleRows(release(), (module) => isLoaded(module) || isAvailable(module), required),
  cgroupRow(existsSync('/sys/fs/cgroup/cgroup.controllers')),
  ...checkProfiles(readProfiles()),
];

export async function checkKernelOf(address: string): Promise<DoctorRow[]> {
  await using endpoint = await openEndpoint(address);
  const engine = connect(endpoint.host);
  const info = await engine.info();
  const rows = await checkKernel(engine, info);
  if (!hasSecurityOption(info, 'rootless')) return rows;
  return [...rows.filter(({ subject }) => subject !== ROOTLESS_IPVS.subject), ROOTLESS_IPVS];
}

/** A socket on this machine may lead to another kernel, as that of Docker Desktop or of a tunnel does. */
async function checkKernel(
  engine: Engine,
  { KernelVersion, Name, CgroupVersion }: EngineInfo,
): Promise<DoctorRow[]> {
  if (KernelVersion === release() && Name === hostname()) return checkThisKernel();
  const cgroups = CgroupVersion === undefined ? [] : [cgroupRow(CgroupVersion !== '1')];
  try {
    const tools = await findImage(engine, toolsRecipe, 'registry');
    if (!tools) {
      const why = `the engine runs on ${Name} (kernel ${KernelVersion}), and gets the image for this check with its first drill`;
      return [notChecked(why), ...cgroups];
    }
    const features = await probeKernel(engine, tools.reference);
    return [...moduleRows(KernelVersion, (module) => features.includes(module)), ...cgroups];
  } catch (error) {
    return [notChecked(`the container for this check failed (${reasonOf(error)})`), ...cgroups];
  }
}

const cgroupRow = (isVersion2: boolean): DoctorRow =>
  isVersion2
    ? ok('cgroups', 'version 2')
    : {
        subject: 'cgroups',
        state: 'unproven',
        detail:
          "the engine's machine uses version 1, which Docker has deprecated. Drills work with it today, but may not with a future Docker release. You need not change anything now",
      };

/** AppArmor attaches a profile by the path of a program, also in the containers of a node. @param loaded a line for each profile */
export function checkProfiles(loaded: string): DoctorRow[] {
  if (!/^\/usr\/sbin\/mysqld(?: \(enforce\))?$/m.test(loaded)) return [];
  return [
    {
      subject: 'AppArmor',
      state: 'unproven',
      detail:
        "this machine's profile for /usr/sbin/mysqld also applies in drills, so MySQL may fail to start",
      fix: `If a drill uses MySQL, first unload the profile with \`sudo apparmor_parser --remove ${MYSQL_PROFILE}\`. The next reboot loads the profile again.`,
    },
  ];
}

const MYSQL_PROFILE = '/etc/apparmor.d/usr.sbin.mysqld';

function readProfiles(): string {
  try {
    return readFileSync('/sys/kernel/security/apparmor/profiles', 'utf8');
  } catch (error) {
    // Only root may read the list.
    const mayBeLoaded = (error as NodeJS.ErrnoException).code === 'EACCES' && existsSync(MYSQL_PROFILE);
    return mayBeLoaded ? '/usr/sbin/mysqld' : '';
  }
}

const moduleRows = (
  version: string,
  has: (module: KernelFeature) => boolean,
  required?: KernelFeature,
): DoctorRow[] =>
  MODULES.map(({ module, consequence }) => {
    const subject = `kernel: ${module}`;
    if (has(module)) return ok(subject, `available in kernel ${version}`);
    return {
      subject,
      state: module === required ? "can't" : 'unproven',
      detail: `kernel ${version} does not have this module, so ${consequence}`,
      fix: `On the engine's machine, install the package of your distribution that provides the module ${module}, or boot a kernel that has it.`,
    };
  });

/** Modules that have parameters, as these do, are in /sys also when they are built in. */
const isLoaded = (module: string): boolean => existsSync(`/sys/module/${module}`);

function isAvailable(module: string): boolean {
  const list = join('/lib/modules', release(), 'modules.dep');
  return existsSync(list) && readFileSync(list, 'utf8').includes(`/${module}.ko`);
}
