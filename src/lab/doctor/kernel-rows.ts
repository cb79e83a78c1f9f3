// What `doctor` finds of the kernel, on which the nodes run, too.
import { existsSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { type DoctorRow, ok } from './row.ts';

export const OTHER_KERNEL: DoctorRow = {
  subject: 'kernel',
  state: 'unproven',
  detail:
    'not checked, because the Docker engine may run on another machine; each drill checks the kernel features that it needs',
};

/** Kernel features that nodes need. */
export function checkKernel(): DoctorRow[] {
  return [
    kernelPart('overlay', "can't", 'lab nodes have no fast storage driver'),
    kernelPart('vxlan', 'unproven', 'overlay networks carry no traffic between nodes'),
    kernelPart('ip_vs', 'unproven', 'virtual IPs and the routing mesh carry no traffic'),
    existsSync('/sys/fs/cgroup/cgroup.controllers')
      ? ok('cgroups', 'version 2')
      : {
          subject: 'cgroups',
          state: 'unproven',
          detail:
            'this machine uses version 1, which Docker has deprecated. Drills work with it today, but may not with a future Docker release. You need not change anything now',
        },
    ...checkProfiles(readProfiles()),
  ];
}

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

function kernelPart(module: string, state: "can't" | 'unproven', consequence: string): DoctorRow {
  const subject = `kernel: ${module}`;
  if (isLoaded(module) || (isAvailable(module) && !NOT_LOADED_ON_DEMAND.includes(module)))
    return ok(subject, `available in kernel ${release()}`);
  if (isAvailable(module))
    return {
      subject,
      state,
      detail: `the module is not loaded, so ${consequence}`,
      fix: `Run \`sudo modprobe ${module}\`.`,
    };
  return {
    subject,
    state,
    detail: `kernel ${release()} does not have this module, so ${consequence}`,
    fix: `Install the package of your distribution that provides the module ${module}, or boot a kernel that has it.`,
  };
}

/** Docker runs `modprobe` for it, which can't reach the host's modules from inside a node. */
const NOT_LOADED_ON_DEMAND = ['ip_vs'];

/** Modules that have parameters, as these do, are in /sys also when they are built in. */
const isLoaded = (module: string): boolean => existsSync(`/sys/module/${module}`);

function isAvailable(module: string): boolean {
  const list = join('/lib/modules', release(), 'modules.dep');
  return existsSync(list) && readFileSync(list, 'utf8').includes(`/${module}.ko`);
}
