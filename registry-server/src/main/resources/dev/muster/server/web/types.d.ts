// SPDX-License-Identifier: Apache-2.0
/** What the console reads of the JSON API, and what its parts pass to each other. Only the type checker reads this file. */

// The API. The schemas in the module "proto" explain each field.

export type ServiceName = { namespace: string; service: string };
export type Key = ServiceName & { id: string };
export type Endpoint = { name: string; protocol: string; host: string; port: number };
export type Instance = Key & {
  endpoints: Endpoint[];
  zone: string;
  version: string;
  weight: number;
  status: string;
  metadata: Record<string, string>;
  lease: number;
  incarnation: number;
  modifyRevision: number;
  registeredAt: string;
  overrides?: { maintenance: boolean; drainedBy?: string; ownStatus?: string };
};
export type Scope = Partial<Key & { host: string }>;
export type Maintenance = Scope & { reason: string; actor: string; start: string; end?: string; aliases?: string[] };
export type LogEvent = Key & {
  sequence: number;
  revision: number;
  time: string;
  type: string;
  kind: string;
  cause: string;
  actor: string;
  lease: number;
  session: number;
  status?: string;
  keyspace: string;
  first?: string;
  last?: string;
  failover?: { oldLeader: string; oldTerm: number; silenceMillis: number; electionMillis: number };
  maintenance?: Maintenance;
};
export type LeaderChange = { event?: LogEvent; reason?: string; fault?: string };
export type Explanation = Key &
  Partial<Instance> & {
    reason: string;
    explanation: string;
    registered: boolean;
    inLookup: boolean;
    checkState?: string;
    event?: LogEvent;
    maintenance?: Maintenance;
  };
export type NodeStatus = {
  role: string;
  ready: boolean;
  notReady: string;
  grey: string;
  term: number;
  revision: number;
  commitIndex: number;
  appliedIndex: number;
  diskMillis: number;
  leaderFaults?: string[];
  uptimeMillis: number;
  version: string;
  certificateExpires?: string;
  warnings: string[];
  urgentWarnings: string[];
  unreachablePorts: { node: string; address: string }[];
};
export type Member = { node: string; address: string; status?: NodeStatus; problem?: string };
export type Keyspace = Record<'name' | 'start' | 'max' | 'held' | 'issued' | 'returned' | 'lost', string> & {
  closed: boolean;
  retired?: boolean;
  next?: string;
  rate?: { perSecond: number; safePoint?: string; throttled: boolean };
};
export type HeldLock = {
  name: string;
  token: string;
  owner: string;
  acquiredAt: string;
  revoked?: boolean;
  kept?: boolean;
  remainingMillis?: number;
  waiters?: number;
};

export type Condition = 'down' | 'degraded' | 'maintenance' | 'healthy';
export type Conditions = Record<Condition | 'total' | 'minor' | 'minorDown', number>;
export type Counts = Record<
  | 'instances'
  | 'serving'
  | 'zeroWeight'
  | 'starting'
  | 'draining'
  | 'inMaintenance'
  | 'down'
  | 'held'
  | 'lost'
  | 'checks'
  | 'failingChecks'
  | 'idleChecks',
  number
> & { lastLoss?: string };
export type Names = { name: string; count: number }[];
export type Steps = {
  from: string;
  knownFrom: string;
  stepMillis: number;
  lowest: number[];
  highest: number[];
  lost: number[];
  planned?: boolean[];
};
export type Trouble = { condition: Condition; minor: boolean };
export type Judged = Counts & Trouble & { zones: Names; zonesTotal: number; maintenance?: Maintenance };
export type Service = ServiceName &
  Judged & { versions: Names; versionsTotal: number; mayChange: boolean; strips: Steps[]; found: string[]; foundTotal: number };
export type Host = Judged & { host: string; machine: string; services: number; servicesDown: number };
export type Unit = Record<'host' | 'unit' | 'state' | 'phase' | 'since' | 'release' | 'deployedBy' | 'note', string>;
export type Problem = Record<'id' | 'kind' | 'severity' | 'since' | 'text' | 'remedy' | 'host' | 'unit', string> & ServiceName;
export type Problems = { problems: Problem[]; critical: number; warnings: number; notes: number; partial: boolean };
export type Listing = { total: number; matching: Conditions; nextPageToken: string; revision: number };
export type Loss = Key &
  Record<'time' | 'reason' | 'cause' | 'host' | 'zone' | 'version' | 'acknowledgedBy', string> & {
    acknowledged: boolean;
    inMaintenance: boolean;
    mayChange: boolean;
  };
export type LossGroup = ServiceName &
  Trouble &
  Record<'group' | 'host' | 'lastLoss' | 'reason' | 'cause', string> & {
    lost: number;
    services: number;
    servicesDown: number;
    permitted: number;
  };
export type Summary = Counts & {
  revision: number;
  coverage: { complete: boolean; from: string; limit: string };
  services: Conditions;
  hosts: Conditions;
  namespaces: Names;
  namespacesTotal: number;
  groups: LossGroup[];
  groupsTotal: number;
  mayOperate: boolean;
};
export type Span = Record<'from' | 'to' | 'state' | 'version' | 'host', string>;
export type Lane = { id: string; spans: Span[]; spansTotal: number };
export type LaneList = {
  from: string;
  to: string;
  now: string;
  strip: Steps;
  knownFrom: string;
  lanes: Lane[];
  total: number;
  nextPageToken: string;
};

// The console.

export type Query = Record<string, string | number | boolean | undefined>;
export type Route = { segments: string[]; parameters: Record<string, string> };
export type Failure = {
  message: string;
  hint?: string;
  status?: number;
  needsToken?: boolean;
  /** It is certain that the request changed nothing. */
  isRefusal?: boolean;
  /** A sentence about what earlier requests of the same change have done. */
  progress?: string;
};
export type Outcome<T> = { value: T; error?: undefined } | { value?: undefined; error: Failure };

/** Data that is read again and again: its last value, when that arrived, and the error if it is not current. */
export type Reading<T> = { value?: T; readAt?: number; error?: Failure };

export type Severity = 'bad' | 'warn' | 'minor' | 'planned' | 'ok' | 'off';
export type Judgement = { level: Severity; text: string };

export type Finding = Judgement & {
  href?: string;
  next?: unknown;
  detail?: string;
  /** Stays the same while the numbers in the text change. */
  kind?: string;
  /** The sentences of other findings for which this one stands. */
  similar?: string[];
};

export type Column<Row> = {
  title: string;
  cell: (row: Row) => unknown;
  /** CSS classes. */
  style?: string;
  /** Lets users sort by this column and search in it. */
  value?: (row: Row) => string | number | undefined;
  /** The column is left out if this holds for no row. */
  isUsed?: (row: Row) => unknown;
};

export type Site = Instance & { state: Judgement; age: string };
export type SiteReport = { sites: Site[]; failovers: Instance[] };

/** What is read for all pages. */
export type ExpiringCredential = {
  name: string;
  kind: string;
  id: string;
  expires: string;
  address: string;
  lastUsed: string;
  shortLived: boolean;
};

export type ExpiringCredentials = {
  credentials: ExpiringCredential[];
  omitted: number;
  hidden: boolean;
  unanswered: { node: string; problem: string }[];
};

export type Context = {
  cluster: Reading<{ nodes: Member[]; leaderChanges: number }>;
  fleet: Reading<Summary>;
  problems: Reading<Problems>;
  sites: Reading<SiteReport>;
  keyspaces: Reading<Keyspace[]>;
  credentials: Reading<ExpiringCredentials>;
};

export type View<Load extends (route: Route) => unknown> = (
  data: Awaited<ReturnType<Load>>,
  route: Route,
  context: Context,
) => unknown;

/** A module in the folder "pages". */
export interface Page {
  title(route: Route): string;
  parents?(route: Route): { to: string[]; text: string }[];
  load(route: Route): Promise<unknown>;
  /** Shown also without data, so that a filter that the node refuses can be corrected. */
  filters?(route: Route, context: Context): unknown;
  view(data: unknown, route: Route, context: Context): unknown;
  /** Whether the view has to be drawn again when the context changes. */
  showsContext?: boolean;
}

/** The current page. `loaded` is the route to which the data belongs. */
export type Screen = { page: Page; route: Route; content: Reading<{ data: unknown; loaded: Route }>; context: Context };
