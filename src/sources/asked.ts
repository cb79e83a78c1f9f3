// What `--at` and `--image` ask for. Drills need that when they are loaded: their compose files may be in the backup, and their plans name their images.

let asked: string | undefined;

/** @param at an older backup than the newest: a day, a moment, or a name in the store */
export function askForBackup(at: string | undefined): void {
  asked = at;
}

export const askedBackup = (): string | undefined => asked;

/** By the name of a service, as the user typed it. */
export type OtherImages = Readonly<Record<string, string>>;

let images: OtherImages = {};

export function askForImages(others: OtherImages = {}): void {
  images = others;
}

export const askedImages = (): OtherImages => images;

let imageOfDumps: string | undefined;

/** @param image of the server, for the dumps on the command line */
export function askForImageOfDumps(image: string | undefined): void {
  imageOfDumps = image;
}

export const isAskedImage = (image: string): boolean =>
  image === imageOfDumps || Object.values(images).includes(image);
