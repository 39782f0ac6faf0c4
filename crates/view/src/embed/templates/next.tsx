<div>
  <script src="@script@" async></script>
  <lock-simulator@attributes@ style={{ display: "block", minHeight: @height@ }}><a href="@url@">@title@</a></lock-simulator>
</div>
