// The command-line options that change how a drill is loaded: its compose files may be in the backup, and its
// plan names its images.

/** By the name of a service, as the user typed it. */
export type OtherImages = Readonly<Record<string, string>>;

export interface Overrides {
  /** `--at`: an older backup than the newest, as a day, a time, or its name in the backup repository. */
  readonly at?: string | undefined;
  /** `--image service=image`. Set in an upgrade rehearsal. */
  readonly images?: OtherImages | undefined;
  /** `--image` for the server of the dumps on the command line. */
  readonly dumpImage?: string | undefined;
}
