// What a run was given and what it has produced: its definition, assets and artifacts.
import { Card, Code, Empty, loaded } from '../components/layout.js';
import { lazy } from '../components/lazy.js';
import { ACTIONS, Pager, table } from '../components/table.js';
import { api, downloadUrl } from '../core/api.js';
import { bytes, decodeBase64 } from '../core/format.js';
import { html } from '../core/html.js';
import { onRun, useQuery } from '../core/query.js';
import { hrefWith, useLocation } from '../core/router.js';
import { idOf, kindOf } from '../preview/kinds.js';
import { toYaml } from './yaml.js';

const Preview = lazy(async () => {
  const { Preview } = await import('../preview/view.js');
  return Preview;
});

/** @param {Api.Artifact} file */
const previewLink = (file) =>
  kindOf(file) && html`<a href=${hrefWith({ file: idOf(file) })} aria-label="Preview ${file.path}">Preview</a>`;

/** @param {{ id: string }} props */
function Artifacts({ id }) {
  const { query } = useLocation();
  const selected = query.get('file');
  /** @param {Api.Artifact} file */
  const download = ({ task, path }) =>
    html`<a download href=${downloadUrl(id, 'artifacts:download', { task, path })}>${path}</a>`;
  return loaded(
    useQuery(api.artifacts(id, { pageToken: query.get('page') ?? '' }), onRun(id)),
    ({ artifacts = [], nextPageToken }) =>
      html`${selected && html`<${Preview} run=${id} id=${selected} files=${artifacts} />`}
        <${Card} title="Artifacts">
          ${table(artifacts, idOf, [
            ['File', download, 'text'],
            ['Task', ({ task }) => task],
            ['Size', ({ size }) => bytes(size), 'number'],
            [ACTIONS, previewLink, 'tight'],
          ])}
          <${Pager} next=${nextPageToken} />
        <//>`,
  );
}

/**
 * @param {string} id
 * @param {Api.Asset} asset
 */
function contentOf(id, { name, content = '', archive }) {
  try {
    if (!archive)
      return html`<${Code} text=${new TextDecoder('utf-8', { fatal: true }).decode(decodeBase64(content))} />`;
  } catch {
    // It is not text.
  }
  return html`<p class="padded muted">
    This file is large or binary. To print it, run <code>signalbox status ${id} --assets ${name}</code>
  </p>`;
}

/** @param {{ id: string }} props */
const Assets = ({ id }) =>
  loaded(useQuery(api.assets(id), onRun(id)), ({ assets = [] }) =>
    assets.map(
      (asset, at) => html`<details key=${asset.name} class="asset" open=${at === 0}>
        <summary>${asset.name} <span class="count">${bytes(asset.size)}</span></summary>${contentOf(id, asset)}
      </details>`,
    ),
  );

/** @param {Api.RunSummary} summary */
export const hasArtifacts = (summary) => summary.hasArtifacts || summary.hasReusedArtifacts;

/** @param {import('./summary.js').RunProps} props */
export function Files({ run, summary }) {
  const { hasAssets } = summary;
  const assets = html`Assets <span class="count">as compiled for this run</span>`;
  return html`${hasArtifacts(summary) && html`<${Artifacts} id=${run.id} />`}
    ${hasAssets && html`<${Card} title=${assets}><${Assets} id=${run.id} /><//>`}
    ${!hasArtifacts(summary) && !hasAssets && html`<${Card}><${Empty} title="This run has no artifacts or assets" /><//>`}`;
}

/** @param {{ run: Api.Run }} props */
export const Definition = ({ run }) =>
  html`<${Card} title=${html`Definition <span class="count">with defaults and hooks applied</span>`}>
    ${loaded(useQuery(api.getRun(run.id ?? '')), ({ definition }) =>
      definition
        ? html`<${Code} text=${toYaml(JSON.parse(definition))} />`
        : html`<${Empty} title="The definition is too large to show at once">Each task's page has its own part.<//>`,
    )}
  <//>`;
