// Keeps what this machine has at a storage path out of the lab: it may be the real backup.
import { isWithin, type ProjectPath } from '../../../project/mounts/project.ts';

export const withoutPaths = (ofProject: readonly ProjectPath[], storage: readonly string[]): ProjectPath[] =>
  ofProject
    .filter(({ path, real }) => !storage.some((one) => isWithin(path, one) || isWithin(real, one)))
    .map((one) => ({
      ...one,
      except: [...one.except, ...storage.filter((path) => isWithin(path, one.path))],
    }));
