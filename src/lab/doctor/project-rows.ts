// What `doctor` finds for drills of Compose projects. Stacks need neither, so these rows never say that no drill can run.
import { chooseEngine } from '../choose-engine.ts';
import { findInstalledCompose, INSTALL_COMPOSE } from '../compose-program.ts';
import { canBuildImages } from '../image/images.ts';
import { DrillError } from '../../support/errors.ts';
import { type DoctorRow, ok } from './row.ts';

/** @param engine as given with --engine */
export async function checkProjects(engine: string | undefined): Promise<DoctorRow[]> {
  return [await checkCompose(), ...(await checkOthers(engine))];
}

async function checkCompose(): Promise<DoctorRow> {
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

async function checkOthers(engine: string | undefined): Promise<DoctorRow[]> {
  try {
    await chooseEngine({ engine, isForProject: true });
    return [];
  } catch (error) {
    // Other rows say why no engine answers.
    if (!(error instanceof DrillError) || error.code !== 'engine-in-use') return [];
    const detail = `their drills will refuse to start, because ${error.message}`;
    return [{ subject: 'Compose projects', state: 'unproven', detail, fix: error.hint ?? '' }];
  }
}
