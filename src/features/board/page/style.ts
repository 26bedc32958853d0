/** The light and dark colour schemes. All text has a contrast ratio of at least 5:1, which the browser tests check. */
const COLOURS = `:root{--ground:#fcfcfb;--ink:#1b2025;--dim:#59626c;--line:#dfe3e6;--soft:#f2f3f3;--link:#17588a;
--applied:#24695a;--fill:#b7d8d0;--you:#ab2e0e;--waits:#7a4f00;--claimed:#5a44b3;--silent:#59626c}
@media(prefers-color-scheme:dark){:root{--ground:#14171a;--ink:#e4e7ea;--dim:#a0a9b3;--line:#30363c;--soft:#1e2327;--link:#8bc0ec;
--applied:#74c0b1;--fill:#2b5049;--you:#ff9478;--waits:#e8ba5e;--claimed:#bbaeff;--silent:#a0a9b3}}`;

const TEXT = `*{box-sizing:border-box}
body{margin:0 auto;max-width:1280px;padding:0 20px 48px;background:var(--ground);color:var(--ink);font:14px/1.5 system-ui,sans-serif;font-variant-numeric:tabular-nums}
h1,h2,h3,p,ol,ul,dl,dd{margin:0;padding:0}ol,ul{list-style:none}i{font-style:normal}
h1{font-size:28px;line-height:1.2;letter-spacing:-.01em}h1.bad::before{content:"▲ ";color:var(--you)}h1.wait::before{content:"○ ";color:var(--waits)}h1.good::before{content:"● ";color:var(--applied)}
h2{margin:36px 0 8px;font-size:16px}h3{font-size:14px}small,.dim{font-size:13px;font-weight:400;color:var(--dim)}
a{color:inherit;text-decoration-color:var(--dim);text-underline-offset:3px}a:hover{color:var(--link)}
:focus-visible{outline:2px solid var(--link);outline-offset:2px}
code{font:12.5px/1.5 ui-monospace,monospace;overflow-wrap:anywhere}
.cmd{display:inline-block;margin-top:4px;padding:3px 8px;background:var(--soft);border:1px solid var(--line);border-radius:5px;user-select:all}
.applied{color:var(--applied)}.you{color:var(--you)}.waits{color:var(--waits)}.claimed{color:var(--claimed)}.silent,.none,.seen,.zero{color:var(--dim)}
.sr{position:absolute;width:1px;height:1px;overflow:hidden;clip-path:inset(50%);white-space:nowrap}[hidden]{display:none!important}`;

const PARTS = `header{display:flex;flex-wrap:wrap;gap:2px 20px;align-items:center;padding:10px 0;border-bottom:1px solid var(--line);color:var(--dim)}
header b{color:var(--ink)}header .old{color:var(--you);font-weight:600}
input{margin-left:auto;width:240px;padding:4px 9px;font:inherit;color:var(--ink);background:var(--soft);border:1px solid var(--dim);border-radius:5px}
input::placeholder{color:var(--dim);opacity:1}
button{margin-left:6px;padding:2px 8px;font:inherit;font-size:12.5px;color:var(--dim);background:none;border:1px solid var(--line);border-radius:5px;cursor:pointer}
#verdict{padding-top:26px}#verdict p{margin-top:4px}
.two{display:grid;grid-template-columns:1fr 1fr;gap:0 44px}
li.f,article{padding:11px 0 13px;border-top:1px solid var(--line);overflow-wrap:anywhere}
.two p{margin-top:2px}
.legend{display:flex;flex-wrap:wrap;gap:2px 20px;margin-bottom:10px;font-size:13px;color:var(--dim)}
.scroll{position:relative;overflow-x:auto}table{width:100%;border-collapse:collapse}
th{font-weight:400;text-align:left}td,th{padding:5px 14px 5px 0;vertical-align:top}thead th{color:var(--dim);font-size:13px;vertical-align:bottom}
tbody tr{border-top:1px solid var(--line)}tbody th{font-weight:600}.n{text-align:right}td.n{width:1%}
.kind th{padding-top:16px;font-weight:400;font-size:13px;color:var(--dim)}.map td,.map th{white-space:nowrap}
svg{display:block;border-radius:2px}.map svg{margin-top:3px;background:var(--fill)}
path{fill:currentColor;stroke:currentColor;stroke-width:2;vector-effect:non-scaling-stroke}path.absent,path.none,path.seen{fill:var(--ground);stroke:none}path.waits,path.silent{opacity:.6}
.map td div{font-size:13px}rect{fill:currentColor}rect.applied{color:var(--fill)}
.waves{width:auto;margin:6px 0}.waves td,.waves th{padding:2px 12px 2px 0;font-size:13px}.waves tr{border:0}.waves th{white-space:nowrap;font-weight:400;color:var(--dim)}.waves svg{margin-top:5px}.waves span,.waves b{display:inline-block}
#units{columns:2 480px;column-gap:44px}#units h2{column-span:all}time,.list th,.list td:last-child{white-space:nowrap}.unit{break-inside:avoid}.unit:target{background:var(--soft)}
dl{display:grid;grid-template-columns:auto 1fr;gap:2px 12px;margin-top:4px}dt{color:var(--dim);white-space:nowrap;grid-column:1}dd{grid-column:2}dd b{font-weight:600}
.alike{content-visibility:auto;contain-intrinsic-size:auto 240px}.names{font:12px/1.55 ui-monospace,monospace;color:var(--dim)}
@media(max-width:900px){.two{grid-template-columns:1fr}}
@media(max-width:600px){body{padding:0 14px 32px}input{width:100%;margin:4px 0}.waves td:nth-child(4),.list thead{display:none}
.list,.list tbody,.list tr{display:block}.list tr{padding:6px 0}.list tr>*{display:inline-block;max-width:100%;padding:0 12px 0 0;text-align:left;overflow-wrap:anywhere}.list td:last-child{white-space:normal}.list td.n{width:auto}
.map thead th:first-child,.map tbody th[scope=row]{position:sticky;left:0;background:var(--ground)}}
@media print{input,button{display:none}.scroll{overflow:visible}}`;

export const PAGE_STYLE = [COLOURS, TEXT, PARTS].join("\n");
