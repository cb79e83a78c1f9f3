// The backup that `--at` asks for. Drills need it when they are loaded: their compose files may be in it.

let asked: string | undefined;

/** @param at an older backup than the newest: a day, a moment, or a name in the store */
export function askForBackup(at: string | undefined): void {
  asked = at;
}

export const askedBackup = (): string | undefined => asked;
