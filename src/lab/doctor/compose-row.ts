// What `doctor` finds of Docker Compose. Stacks don't need it, so this row never says that no drill can run.
import { findInstalledCompose, INSTALL_COMPOSE } from '../compose-program.ts';
import { canBuildImages } from '../image/images.ts';
import { type DoctorRow, ok } from './row.ts';

export async function checkCompose(): Promise<DoctorRow> {
  const subject = 'Docker Compose';
  const installed = await findInstalledCompose();
  if (installed) return ok(subject, `${installed.program.join(' ')}, version ${installed.version}`);
  return canBuildImages()
    ? ok(
        subject,
        "not installed, and not required: swarm-drill will download Debian's build of Compose into its cache when a drill needs it",
      )
    : {
        subject,
        state: 'unproven',
        detail: 'not installed, so drills work for Swarm stacks, but not for Compose projects',
        fix: INSTALL_COMPOSE,
      };
}
