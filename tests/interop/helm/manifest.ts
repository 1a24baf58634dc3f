/** The parts of Kubernetes objects that the checks of the chart read. */
export interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels?: Labels };
  readonly data?: Readonly<Record<string, string>>;
  readonly stringData?: Readonly<Record<string, string>>;
  readonly subjects?: readonly { readonly name: string }[];
  // biome-ignore lint/suspicious/noExplicitAny: differs by kind
  readonly spec?: any;
}

export type Labels = Readonly<Record<string, string>>;

export interface Container {
  readonly name: string;
  readonly image: string;
  readonly imagePullPolicy?: string;
  readonly args?: readonly string[];
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly resources?: { readonly requests?: object; readonly limits?: { readonly memory?: string } };
  readonly readinessProbe?: object;
  readonly livenessProbe?: object;
  readonly securityContext?: {
    readonly allowPrivilegeEscalation?: boolean;
    readonly readOnlyRootFilesystem?: boolean;
    readonly capabilities?: { readonly drop?: readonly string[]; readonly add?: readonly string[] };
  };
}

export interface Pod {
  readonly owner: string;
  readonly isTest: boolean;
  readonly labels: Labels;
  readonly containers: readonly Container[];
  readonly initContainers: readonly Container[];
  // biome-ignore lint/suspicious/noExplicitAny: the rest of a pod's specification
  readonly spec: any;
}

/** The pods that these objects create. */
export function podsOf(manifests: readonly Manifest[]): Pod[] {
  return manifests.flatMap(({ kind, metadata, spec }) => {
    const template = kind === 'Pod' ? { metadata, spec } : spec?.template;
    if (!template?.spec?.containers) return [];
    const { containers, initContainers = [] } = template.spec;
    const owner = `${kind} ${metadata.name}`;
    const labels = template.metadata.labels ?? {};
    return [{ owner, isTest: kind === 'Pod', labels, containers, initContainers, spec: template.spec }];
  });
}

/** Whether the labels match a selector. */
export function selects(selector: Labels | undefined, labels: Labels): boolean {
  return Object.entries(selector ?? {}).every(([name, value]) => labels[name] === value);
}
