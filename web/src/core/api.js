// The calls of the public API that the UI uses. docs/reference/rpcs.md describes them.
import { get, post, remove } from './http.js';

/**
 * @template T
 * @typedef {import('./http.js').Call<T>} Call
 */

const part = encodeURIComponent;

/** @type {typeof get} */
const list = (path, query) => ({ ...get(path, { ...query, pageSize: 200 }), joinsPages: true });

export const api = {
  /** @type {(query: Api.ListRequest) => Call<Api.ListResponse>} */
  listRuns: (query) => get('runs', query),
  /** @type {(query: Api.ListRequest) => Call<Api.RunCounts>} */
  countRuns: (query) => get('runs:count', query),
  /** @type {(query: Api.ActivityRequest) => Call<Api.RunActivity>} */
  activity: (query) => get('runs:activity', query),
  /** @type {(jobs: string[]) => Call<Api.RecentRunsResponse>} */
  recentRuns: (jobs) => post('runs:recent', { jobs }),
  /** @type {(query: Api.GetGridRequest) => Call<Api.TaskGrid>} */
  grid: (query) => get('runs:grid', query),
  /** @type {(request: Api.RunRequest) => Call<Api.Job>} */
  submit: (request) => post('runs', request),
  /** @type {(request: Api.FetchRequest) => Call<Api.FetchResponse>} */
  fetchOutput: (request) => post('fetch', request),
  /** @type {(run: string) => Call<Api.InputResponse>} */
  closeInput: (run) => post(`runs/${part(run)}:input`, { end: true }),
  /** @type {(run: string, reason: string) => Call<Api.Run>} */
  cancel: (run, reason) => post(`runs/${part(run)}:cancel`, { reason }),
  /** @type {(run: string, action: 'approve' | 'reject', answer: Api.ApprovalAnswer) => Call<Api.Run>} */
  answer: (run, action, answer) => post(`runs/${part(run)}:${action}`, answer),
  /** @type {(run: string) => Call<Api.Run>} */
  getRun: (run) => get(`runs/${part(run)}`),
  /** @type {(run: string) => Call<Api.RunSummary>} */
  summary: (run) => get(`runs/${part(run)}/summary`),
  /** @type {(run: string) => Call<Api.WhyResponse>} */
  why: (run) => get(`runs/${part(run)}/why`),
  /** @type {(run: string) => Call<Api.TaskGraph>} */
  runGraph: (run) => get(`runs/${part(run)}/graph`),
  /** @type {(run: string, base?: string) => Call<Api.RunComparison>} */
  compare: (run, base) => get(`runs/${part(run)}/comparison`, { base }),
  /** @type {(run: string, request: Api.MarkRequest) => Call<Api.Run>} */
  mark: (run, request) => post(`runs/${part(run)}:mark`, request),
  /** @type {(run: string) => Call<Api.ListNotesResponse>} */
  notes: (run) => get(`runs/${part(run)}/notes`),
  /** @type {(run: string, request: Api.AddNoteRequest) => Call<Api.Note>} */
  addNote: (run, request) => post(`runs/${part(run)}:addNote`, request),
  /** @type {(run: string, id: string) => Call<Api.Note>} */
  deleteNote: (run, id) => post(`runs/${part(run)}:deleteNote`, { id }),
  /** @type {(run: string, query: Api.PlanRetryRequest) => Call<Api.RetryPlan>} */
  retryPlan: (run, query) => get(`runs/${part(run)}/retryPlan`, query),
  /** @type {(run: string) => Call<Api.RunAssets>} */
  assets: (run) => get(`runs/${part(run)}/assets`),
  /** @type {(run: string, query: Api.ListTasksRequest) => Call<Api.ListTasksResponse>} */
  tasks: (run, query) => get(`runs/${part(run)}/tasks`, query),
  /** @type {(run: string, query: Api.ListArtifactsRequest) => Call<Api.ListArtifactsResponse>} */
  artifacts: (run, query) => get(`runs/${part(run)}/artifacts`, { ...query, includeReused: true }),
  /** @type {(run: string, query: Api.ReadLogRequest) => Call<Api.LogWindow>} */
  lines: (run, query) => get(`runs/${part(run)}/lines`, query),
  /** @type {(run: string, query: Api.ListResultsRequest) => Call<Api.ListResultsResponse>} */
  results: (run, query) => get(`runs/${part(run)}/results`, query),
  /** @type {(run: string, query: Api.ReadRowsRequest) => Call<Api.RowWindow>} */
  rows: (run, query) => get(`runs/${part(run)}/rows`, query),
  /** @type {(query: Api.ListJobsRequest) => Call<Api.ListJobsResponse>} */
  listJobs: (query) => get('jobs', query),
  /** @type {(query: Api.ListUpcomingRequest) => Call<Api.ListUpcomingResponse>} */
  upcoming: (query) => get('jobs:upcoming', query),
  /** @type {(query: Api.ListFailuresRequest) => Call<Api.ListFailuresResponse>} */
  failures: (query) => get('runs:failures', query),
  /** @type {(query: Api.ListApprovalsRequest) => Call<Api.ListApprovalsResponse>} */
  approvals: (query) => get('runs:approvals', query),
  /** @type {() => Call<Api.JobFileSchema>} */
  jobSchema: () => get('jobs:schema'),
  /** @type {(action: 'plan' | 'apply', request: Api.ApplyJobsRequest) => Call<Api.ApplyJobsResponse>} */
  changeJobs: (action, request) => post(`jobs:${action}`, request),
  /** @type {(job: string, version?: number) => Call<Api.KeptJob>} */
  getJob: (job, version) => get(`jobs/${part(job)}`, { version }),
  /** @type {(job: string, version: number, asset: string) => Call<Api.KeptJob>} */
  jobAsset: (job, version, asset) => get(`jobs/${part(job)}`, { version, asset }),
  /** @type {(job: string) => Call<Api.TaskGraph>} */
  jobGraph: (job) => get(`jobs/${part(job)}:graph`),
  /** @type {(job: string, from: number, to: number) => Call<Api.JobDiff>} */
  jobDiff: (job, from, to) => get(`jobs/${part(job)}:diff`, { from, to }),
  /** @type {(job: string, query: Api.ListTaskStatesRequest) => Call<Api.ListTaskStatesResponse>} */
  taskStates: (job, query) => get(`jobs/${part(job)}:state`, query),
  /** @type {(job: string) => Call<Api.SchedulePreview>} */
  schedule: (job) => get(`jobs/${part(job)}:schedule`),
  /** @type {(job: string, action: 'pause' | 'resume', request?: Api.PauseJobRequest) => Call<Api.KeptJob>} */
  controlJob: (job, action, request) => post(`jobs/${part(job)}:${action}`, request),
  /** @type {(job: string, request: Api.BackfillRequest) => Call<Api.Backfill>} */
  backfill: (job, request) => post(`jobs/${part(job)}:backfill`, request),
  /** @type {(job: string) => Call<Api.ListBackfillsResponse>} */
  backfills: (job) => get('backfills', { job }),
  /** @type {(id: string, action: string) => Call<Api.Backfill>} */
  controlBackfill: (id, action) => post(`backfills/${part(id)}:${action}`),
  /** @type {(query: Api.ListDatasetsRequest) => Call<Api.ListDatasetsResponse>} */
  listDatasets: (query) => get('datasets', query),
  /** @type {(name: string, key?: string) => Call<Api.DatasetInfo>} */
  getDataset: (name, key) => get(`datasets/${part(name)}`, { key }),
  /** @type {(kind: 'job' | 'dataset', name: string, request: Api.RepairRequest) => Call<Api.RepairResponse>} */
  repair: (kind, name, request) => post(`${kind}s/${part(name)}:repair`, request),
  /** @type {(run: string, request: Api.DismissRequest) => Call<Api.DismissResponse>} */
  dismiss: (run, request) => post(`runs/${part(run)}:dismiss`, request),
  /** @type {(query: Api.GraphRequest) => Call<Api.LineageGraph>} */
  datasetGraph: (query) => get('lineage', query),
  /** @type {(name: string, request: Api.UpdateDatasetRequest) => Call<Api.UpdateDatasetResponse>} */
  updateDataset: (name, request) => post(`datasets/${part(name)}:update`, request),
  /** @type {(name: string) => Call<Api.DeleteDatasetResponse>} */
  deleteDataset: (name) => remove(`datasets/${part(name)}`),
  /** @type {(job: string) => Call<Api.TriggerStatus>} */
  trigger: (job) => get(`jobs/${part(job)}:trigger`),
  /** @type {(job: string, body: Api.ReleaseWaitsRequest) => Call<Api.ReleaseWaitsResponse>} */
  releaseWaits: (job, body) => post(`jobs/${part(job)}:release`, body),
  /** @type {(job: string) => Call<Api.TriggerStatus>} */
  discardUpdates: (job) => post(`jobs/${part(job)}:discardUpdates`),
  /** @type {(run: string) => Call<Api.RunDatasets>} */
  runDatasets: (run) => get(`runs/${part(run)}:datasets`),
  /** @type {(name: string, query: Api.LineageRequest) => Call<Api.LineageGraph>} */
  lineage: (name, query) => get(`lineage/${part(name)}`, query),
  /** @type {(after: string) => Call<Api.Changes>} */
  changes: (after) => get('changes', { after, once: !after }),
  /** @type {() => Call<Api.ServerInfo>} */
  server: () => get('server'),
  /** @type {() => Call<Api.ClusterInfo>} */
  cluster: () => get('cluster'),
  /** @type {() => Call<Api.BackupStatus>} */
  backups: () => get('backups'),
  /** @type {(request: Api.DrainRequest) => Call<Api.ClusterInfo>} */
  drain: (request) => post('cluster:drain', request),
  /** @type {(id: string) => Call<Api.ClusterInfo>} */
  undrain: (id) => post('cluster:undrain', { id }),
  /** @type {() => Call<Api.ListNamespacesResponse>} */
  namespaces: () => list('namespaces'),
  /** @type {(query: Api.ListQueuesRequest) => Call<Api.ListQueuesResponse>} */
  queues: (query) => get('queues', query),
  /** @type {(request: Api.SetQueueRequest) => Call<Api.Queue>} */
  setQueue: (request) => post('queues', request),
  /** @type {(name: string) => Call<Api.Queue>} */
  deleteQueue: (name) => remove(`queues/${part(name)}`),
  /** @type {(query: Api.ListPoolsRequest) => Call<Api.ListPoolsResponse>} */
  pools: (query) => get('pools', query),
  /** @type {(request: Api.SetPoolRequest) => Call<Api.Pool>} */
  setPool: (request) => post('pools', request),
  /** @type {(name: string) => Call<Api.Pool>} */
  deletePool: (name) => remove(`pools/${part(name)}`),
  /** @type {() => Call<Api.ListArmadaJobSetsResponse>} */
  armadaJobSets: () => list('armada/sets'),
  /** @type {(namespace: string) => Call<Api.ListDataSourcesResponse>} */
  dataSources: (namespace) => list('dataSources', { namespace }),
  /** @type {(namespace: string) => Call<Api.ListConnectionsResponse>} */
  connections: (namespace) => list('connections', { namespace }),
  /** @type {(request: Api.SetConnectionRequest) => Call<Api.ConnectionInfo>} */
  setConnection: (request) => post('connections', request),
  /** @type {(kind: string, query: Api.ListValuesRequest) => Call<Api.ListValuesResponse>} */
  values: (kind, query) => get(kind, query),
  /** @type {(kind: string, request: Api.SetValueRequest) => Call<Api.SharedValue>} */
  setValue: (kind, request) => post(kind, request),
  /** @type {(kind: string, name: string) => Call<Api.SharedValue>} */
  deleteValue: (kind, name) => remove(`${kind}/${part(name)}`),
  /** @type {(query: Api.ListTokensRequest) => Call<Api.ListTokensResponse>} */
  tokens: (query) => get('auth/tokens', query),
  /** @type {(request: Api.CreateTokenRequest) => Call<Api.NewToken>} */
  createToken: (request) => post('auth/tokens', request),
  /** @type {(id: string) => Call<Api.TokenInfo>} */
  revokeToken: (id) => remove(`auth/tokens/${part(id)}`),
  /** @type {(query: Api.ListAuditRequest) => Call<Api.ListAuditResponse>} */
  audit: (query) => get('audit', query),
  /** @type {() => Call<Api.TokenInfo>} */
  whoAmI: () => get('auth/whoami'),
  /** @type {() => Call<Api.LoginOptions>} */
  loginOptions: () => get('auth/options'),
  /** @type {(token: string) => Call<Api.TokenInfo>} */
  login: (token) => ({ ...post('auth:login'), headers: { Authorization: `Bearer ${token}` } }),
  /** @type {() => Call<Api.TokenInfo>} */
  logout: () => post('auth:logout'),
};

/**
 * The URL of a file of a run.
 * @param {string} run
 * @param {'logs' | 'rows:export' | 'artifacts:download'} route
 * @param {object} query
 */
export const downloadUrl = (run, route, query) => get(`runs/${part(run)}/${route}`, query).url;
