// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace kafka::bench::html {

/// The colours c0 to c7 follow the palette of Okabe and Ito for colour-blind readers, adjusted to the background.
/// Printing always uses the light ones.
inline constexpr std::string_view page_style = R"css(
:root { color-scheme: light; --page: #f4f5f7; --card: #fff; --ink: #1b1f24; --soft: #59626e; --rule: #dfe3e8;
  --good: #00704f; --bad: #b8320a; --differs: #fff3c9 }
.c0 { --c: #0072b2 } .c1 { --c: #e69f00 } .c2 { --c: #009e73 } .c3 { --c: #c44e00 }
.c4 { --c: #cc79a7 } .c5 { --c: #56b4e9 } .c6 { --c: var(--ink) } .c7 { --c: #999 }
@media screen and (prefers-color-scheme: dark) {
  :root { color-scheme: dark; --page: #101317; --card: #1a1e24; --ink: #e6e9ed; --soft: #9da7b3; --rule: #323943;
    --good: #4fd1a5; --bad: #ff8f6b; --differs: #40371a }
  .c0 { --c: #3d9be0 } .c1 { --c: #f0b429 } .c3 { --c: #e8651f } .c5 { --c: #a5dcfa } .c7 { --c: #858585 }
}
* { box-sizing: border-box; margin: 0; padding: 0; print-color-adjust: exact; -webkit-print-color-adjust: exact }
body { background: var(--page); color: var(--ink); overflow-wrap: anywhere;
  font: 15px/1.45 system-ui, -apple-system, "Segoe UI", Roboto, "Liberation Sans", sans-serif }
main { display: grid; grid-template-columns: minmax(0, 1fr); gap: 14px; max-width: 1120px; margin: auto; padding: 28px 20px }
h1 { font-size: 26px; line-height: 1.2 }
h2 { font-size: 17px }
section, .figures > div { background: var(--card); border: 1px solid var(--rule); border-radius: 8px; padding: 14px 18px;
  min-width: 0; break-inside: avoid }
.columns { display: grid; grid-template-columns: repeat(auto-fit, minmax(min(100%, 320px), 1fr)); gap: 14px }
.note, .origin, dt { color: var(--soft); font-size: 13px }
.origin, .legend { display: flex; flex-wrap: wrap; gap: 2px 18px; list-style: none }
h1 + .origin { margin-top: -8px }
.good { color: var(--good); font-weight: 600 }
.bad { color: var(--bad); font-weight: 600 }
.run::before { content: ""; display: inline-block; width: .75em; height: .75em; margin-right: .4em; border-radius: 2px;
  background: var(--c) }

.passed { --c: var(--good) } .failed { --c: var(--bad) }
.verdict { border-left: 5px solid var(--c) }
.badge { color: var(--c); font-weight: 700 }
.headline { font-size: 21px; font-weight: 600; line-height: 1.3; margin-top: 2px }
.findings { margin: 8px 0 0 18px }
.columns .badge { margin-top: 8px }
.columns .headline { font-size: 16px }
.columns .findings { font-size: 14px }
.figures { display: flex; flex-wrap: wrap; gap: 14px }
.figures > div { flex: 1 1 140px }
dt + dd { font-size: 25px; font-weight: 600; line-height: 1.3 }

.scroll { overflow-x: auto; margin-top: 8px }
table { width: 100%; border-spacing: 0; font-size: 14px; font-variant-numeric: tabular-nums; overflow-wrap: normal }
th, td { padding: 4px 8px; text-align: right }
th { color: var(--soft); font-size: 13px; font-weight: 600; vertical-align: bottom }
td { border-top: 1px solid var(--rule); white-space: nowrap; vertical-align: top }
tr > :first-child { text-align: left; white-space: normal; position: sticky; left: 0; background: var(--card) }
tr > .whole { white-space: nowrap }
th.run { width: 15em; min-width: 8em; overflow-wrap: anywhere }
.settings th.run { width: auto }
.words { text-align: left; white-space: normal; overflow-wrap: anywhere; min-width: 13em }
.settings td, .settings th { text-align: left; white-space: normal; overflow-wrap: anywhere; min-width: 10em }
.settings td:first-child { width: 30%; color: var(--soft) }
.settings td.differs { background: var(--differs); color: var(--ink); font-weight: 600 }

svg { overflow: visible }
.legend { margin-top: 8px; font-size: 13px }
.legend li { display: flex; align-items: center; gap: 6px }
.legend li > svg { flex: none; width: 24px; height: 12px }
.unit { margin-top: 8px; color: var(--soft); font-size: 12px }
.plot { padding: 20px 12px 42px 54px }
.plot > svg { display: block; width: 100%; height: 210px }
text { fill: var(--soft); font-size: 12px; text-anchor: middle }
text.y { text-anchor: end }
text.bad { fill: var(--bad) }
line { stroke: var(--rule); shape-rendering: crispEdges }
.border line { stroke: var(--soft); opacity: .35 }
rect { fill: var(--soft); opacity: .08 }
rect.never { fill: var(--bad); opacity: .14 }
path { fill: none; stroke: var(--c); stroke-width: 2; stroke-linejoin: round; vector-effect: non-scaling-stroke }
circle { fill: var(--c) }
.plain { --c: var(--soft) }
.limit { --c: var(--ink) }
.thin path { stroke-width: 1.25 }
.broad { --c: var(--soft); opacity: .35 }
.broad path { stroke-width: 6 }
.dashed path { stroke-dasharray: 6 4 }
.dotted path { stroke-dasharray: 2 3 }
path.cross { stroke-width: 2.5 }

@media (max-width: 900px) { .roomy { display: none } }
@media (max-width: 500px) {
  main { padding: 16px 8px; gap: 10px }
  .columns, .figures { gap: 10px }
  section, .figures > div { padding: 12px 10px }
  h1 { font-size: 22px }
  .headline { font-size: 18px }
  dt + dd { font-size: 22px }
  .plot { padding-left: 48px }
  .plot > svg { height: 180px }
  text { font-size: 11px }
}
@media print {
  :root { --page: #fff }
  main { display: block; padding: 0 }
  main > * { margin-bottom: 12px }
  .scroll { overflow: visible }
  table, th { font-size: 10px }
  th, td { padding: 2px 4px }
  td { white-space: normal }
  table tr > .words, table tr > .run, table.settings tr > * { min-width: 0 }
}
)css";

}  // namespace kafka::bench::html
